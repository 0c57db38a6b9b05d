// Reads the page's document from the agent's API.

const READ_TIMEOUT_MS = 30000;  // an answer may get lost if a phone changes its network
const DOCUMENTS = ["api/v1/clusters", "api/v1/alerts"];

/** The query for what was known at a time; empty for now. */
export const asOf = (ms) => ms === null ? "" : `?at=${new Date(ms).toISOString()}`;

/** Asks the agent. While it is busy with other look-ups, it is asked again. */
async function askWhenFree(url, signal) {
  for (;;) {
    const answer = await fetch(url, {cache: "no-store", signal});
    const wait = answer.headers.get("Retry-After");
    if (answer.ok || wait === null) return answer;
    await new Promise((done) => setTimeout(done, 1000 * wait));
  }
}

/** The document of the page, as of now or of another time. `stop` ends the questions for it. */
export async function readDocument(ms = null, stop = new AbortController()) {
  const doc = {};
  const late = setTimeout(() => stop.abort(new Error("the agent does not answer")), READ_TIMEOUT_MS);
  try {
    for (const path of DOCUMENTS) {  // one after the other: the agent keeps one past moment
      const answer = await askWhenFree(path + asOf(ms), stop.signal);
      const read = await answer.json();
      if (!answer.ok) throw new Error(read.error);
      Object.assign(doc, read);
    }
  } finally {
    clearTimeout(late);
  }
  return doc;
}
