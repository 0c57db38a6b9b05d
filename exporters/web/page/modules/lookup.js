// Keeps one answer from the agent's history, and decides when to ask again.

import {readJson} from "./api.js";

const WRITTEN_MS = 2000;  // the history may be this far behind the document
const RETRY_MS = 10000;

export class Lookup {
  found = null;
  error = "";
  #subject;
  #state = "";
  #dueAt = 0;
  #request = null;

  constructor(onAnswer) { this.onAnswer = onAnswer; }

  /**
   * Call it often. A new `subject` drops the answer. The answer is renewed after `maxAgeMs`, and
   * after a change of `state`: at once, and again when the history has that change, unless it `isWritten` already.
   */
  async follow({subject, state = "", isWritten = false, path, maxAgeMs}) {
    if (subject !== this.#subject) {
      this.#request?.abort();
      this.found = this.#request = null;
      this.error = "";
      this.#subject = subject;
      this.#dueAt = 0;
    }
    const hasChanged = state !== this.#state;
    if (document.hidden || this.#request || (!hasChanged && performance.now() < this.#dueAt)) return;
    this.#state = state;
    const request = this.#request = new AbortController();
    const result = await readJson(path, request).then((found) => ({found, error: ""}), (error) => ({error: error.message}));
    if (request !== this.#request) return;
    Object.assign(this, result);
    this.#request = null;
    this.#dueAt = performance.now() + (this.error ? RETRY_MS : hasChanged && !isWritten ? WRITTEN_MS : maxAgeMs);
    this.onAnswer();
  }
}
