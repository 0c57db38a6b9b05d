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

/** Gives the agent's answer to `parse`, or throws the agent's error. `stop` ends the request. */
async function read(path, stop, parse) {
  const late = setTimeout(() => stop.abort(new Error("the agent does not answer")), READ_TIMEOUT_MS);
  try {
    const answer = await askWhenFree(path, stop.signal);
    if (!answer.ok) throw Object.assign(new Error((await answer.json()).error), {status: answer.status});
    return await parse(answer);
  } finally {
    clearTimeout(late);
  }
}

export const readJson = (path, stop) => read(path, stop, (answer) => answer.json());

/** Reads the first message of an event stream, and closes the stream. */
async function firstMessage(answer) {
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let text = ""; ;) {
    const {value, done} = await reader.read();
    if (done) throw new Error("the agent has ended its answer");
    text += value;
    const message = value.includes("\n") && text.match(/(?:^|\n)data: ([^\n]*)\n/);
    if (!message) continue;
    await reader.cancel();
    return JSON.parse(message[1]);
  }
}

/** The document of the page, as of now or of another time. Its clusters and its alerts are of the same moment. */
export async function readDocument(ms = null, stop = new AbortController()) {
  // One after the other: the agent keeps one past moment.
  const clusters = await readJson(`api/v1/clusters${asOf(ms)}`, stop);
  const alerts = await readJson(`api/v1/alerts${asOf(ms)}`, stop);
  if (ms !== null || clusters.taken === alerts.taken) return {...clusters, ...alerts};
  // In an outage, a second try would often differ again. A message of this stream has both, but is not compressed.
  return read("api/v1/events", stop, firstMessage);
}
