// Reads from the agent's API.

const READ_TIMEOUT_MS = 30000;  // an answer may get lost if a phone changes its network

export class LoginRefused extends Error {
  message = "the agent refuses the login";
}

/** The query for what was known at a time; empty for now. */
export const asOf = (ms) => ms === null ? "" : `?at=${new Date(ms).toISOString()}`;

/** Asks the agent. While it is busy with other look-ups, it is asked again. */
async function askWhenFree(url, signal) {
  for (;;) {
    const answer = await fetch(url, {cache: "no-store", signal});
    if (answer.status === 401) throw new LoginRefused();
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

/** Returns the agent's answer, or throws the agent's error. `stop` ends the request. */
export async function readJson(path, stop) {
  const late = setTimeout(() => stop.abort(new Error("the agent does not answer")), READ_TIMEOUT_MS);
  try {
    const answer = await askWhenFree(path, stop.signal);
    if (!answer.ok) throw Object.assign(new Error((await answer.json()).error), {status: answer.status});
    return await answer.json();
  } finally {
    clearTimeout(late);
  }
}

/** The document of the page, as of now or of another time. */
export const readDocument = (ms = null, stop = new AbortController()) => readJson(`api/v1/state${asOf(ms)}`, stop);
