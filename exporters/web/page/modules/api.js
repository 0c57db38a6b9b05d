// Reads from the agent's API.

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

/** A path with a query. A number is a time in ms, and null is left out. */
export function apiPath(name, parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== null)
    .map(([key, value]) => `${key}=${typeof value === "number" ? new Date(value).toISOString() : encodeURIComponent(value)}`);
  return `api/v1/${name}?${given.join("&")}`;
}

/** Throws the agent's error. `stop` ends the request. */
export async function readJson(path, stop) {
  const late = setTimeout(() => stop.abort(new Error("the agent does not answer")), READ_TIMEOUT_MS);
  try {
    const answer = await askWhenFree(path, stop.signal);
    const read = await answer.json();
    if (!answer.ok) throw new Error(read.error);
    return read;
  } finally {
    clearTimeout(late);
  }
}

/** The document of the page, as of now or of another time. */
export async function readDocument(ms = null, stop = new AbortController()) {
  const doc = {};
  // One after the other: the agent keeps one past moment.
  for (const path of DOCUMENTS) Object.assign(doc, await readJson(path + asOf(ms), stop));
  return doc;
}
