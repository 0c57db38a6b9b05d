// Keeps one answer of the agent, and decides when to ask again.

import {readJson} from "./api.js";

const WRITTEN_MS = 2000;  // the history may be this far behind the document
const RETRY_MS = 10000;

export class Lookup {
  found = null;
  error = "";
  status;  // the HTTP status of the error, if the agent has answered
  #subject;
  #state = "";
  #dueAt = 0;
  #request = null;

  constructor(onAnswer, retryMs = RETRY_MS) { Object.assign(this, {onAnswer, retryMs}); }

  /** Drops the answer, and ends its request. */
  forget() {
    this.#request?.abort();
    this.found = this.#request = null;
    this.status = this.#subject = undefined;
    this.error = "";
    this.#dueAt = 0;
  }

  /**
   * Call it often. A new `subject` drops the answer. The answer is renewed after `maxAgeMs`, and
   * after a change of `state`: at once, and again when the history has that change, unless it `isWritten` already.
   */
  async follow({subject, state = "", isWritten = false, path, maxAgeMs}) {
    if (subject !== this.#subject) {
      this.forget();
      this.#subject = subject;
    }
    const hasChanged = state !== this.#state;
    if (document.hidden || this.#request || (!hasChanged && performance.now() < this.#dueAt)) return;
    this.#state = state;
    const request = this.#request = new AbortController();
    const result = await readJson(path, request).then((found) => ({found, error: ""}), ({message, status}) => ({error: message, status}));
    if (request !== this.#request) return;
    Object.assign(this, {status: undefined}, result);
    this.#request = null;
    this.#dueAt = performance.now() + (this.error ? this.retryMs : hasChanged && !isWritten ? WRITTEN_MS : maxAgeMs);
    this.onAnswer();
  }
}
