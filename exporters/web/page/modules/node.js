// A node's detail, in a dialog: its version and settings, whether it may stop, and the newest answer of each check.
// It can be copied as text for a ticket.

import {byId, element, inWords, part, reconcile, setLines, setShape, setText, shape, showText} from "./elements.js";
import {ago, clockTime, setTime, utc} from "./time.js";
import {TIERS} from "./names.js";
import {asOf} from "./api.js";
import {drawWindowOfNode} from "./window.js";

const NODE_RENEWED_MS = 2000;

const nodeShown = {cluster: "", node: "", at: null, document: null, fetchedAt: -Infinity};

async function fetchNode() {
  nodeShown.fetchedAt = performance.now();
  const {cluster, node} = nodeShown;
  const path = `api/v1/clusters/${encodeURIComponent(cluster)}/nodes/${encodeURIComponent(node)}`;
  const answer = await fetch(path + asOf(nodeShown.at), {cache: "no-store"});
  const found = await answer.json();
  if (node !== nodeShown.node || !byId("node").open) return;
  nodeShown.document = answer.ok ? found : null;
  drawNodeDetail(answer.ok ? "" : "The agent does not watch this node now.");
}

function renewNode() {
  if (!byId("node").open) return;
  fetchNode().catch(() => drawNodeDetail("The agent does not answer. These are its last data."));
}

/** Called with each document of the page. */
export function followNode() {
  if (byId("node").open && performance.now() - nodeShown.fetchedAt > NODE_RENEWED_MS) renewNode();
}

/** `at` is a past moment, or null. */
export function openNode(cluster, node, at = null) {
  if (nodeShown.node !== node || nodeShown.cluster !== cluster || nodeShown.at !== at) nodeShown.document = null;
  Object.assign(nodeShown, {cluster, node, at});
  setText(byId("node-title"), `${node} of ${cluster}`);
  setText(byId("copied"), "");
  drawNodeDetail("");
  byId("node").showModal();
  renewNode();
}

/** Of a question that was not asked yet, that failed, that was answered. */
const FATES = {null: ["unknown", "unknown", "not asked yet"], false: ["down", "cross", "failed"],
               true: ["serving", "check", "answered"]};

const failuresInWords = (question) => question.failures.length === 0 ? "none"
  : question.failures.map((each) => `${inWords(each.reason)} ${each.times}×`).join(", ");

const stateWord = (question) => FATES[question.ok][2];

function took({took_seconds: s}) {
  if (s === undefined) return "";
  return s < 1 ? `${(s * 1000).toFixed(1)} ms` : `${s.toFixed(2)} s`;
}

function makeQuestion() {
  const row = element("tr");
  const question = element("th");
  question.scope = "row";
  question.append(shape("unknown"), element("span", "asked"), element("span", "for-ears"),
                  element("span", "tier-of"));
  const when = element("td", "when");
  when.append(element("time"));
  row.append(question, element("td", "answer"), when, element("td", "took"),
             element("td", "failures"));
  return row;
}

function drawQuestion(row, each) {
  const [className, mark, word] = FATES[each.ok];
  row.className = className;
  setShape(part(row, "shape"), mark);
  setText(part(row, "asked"), each.question);
  setText(part(row, "for-ears"), `, ${word}`);
  setText(part(row, "tier-of"), TIERS[each.tier] || each.tier);
  const before = each.ok === false && each.last_answer ? ` Before: ${each.last_answer}` : "";
  setText(part(row, "answer"), (each.said || word) + before);
  const when = row.querySelector("time");
  when.hidden = !each.asked_at;
  if (each.asked_at) setTime(when, each.asked_at, ago);
  setText(part(row, "took"), took(each));
  const failures = part(row, "failures");
  setText(failures, failuresInWords(each));
  failures.title = each.failures.map((one) => `${one.reason}: ${span(one)}`).join("\n");
}

const span = ({first, last}) => `${utc(Date.parse(first))} to ${utc(Date.parse(last))}`;

function processWords({version, started_at: started}, timeInWords) {
  const start = started ? `Started: ${timeInWords(Date.parse(started))}.` : "Its start time is not known.";
  return `${version ? `Version: ${version}.` : "Its version is not known."} ${start}`;
}

function drawProcess(process) {
  showText(byId("node-process"), process && processWords(process, clockTime));
  byId("node-differs").hidden = !process?.differences.length;
  setLines(byId("node-differences"), process?.differences ?? []);
}

function drawNodeDetail(trouble) {
  setText(byId("node-trouble"), trouble);
  setText(byId("node-stop"), trouble ? "" : nodeShown.document?.ok_to_stop_text ?? "");
  drawProcess(nodeShown.document?.process);
  drawWindowOfNode(nodeShown.at === null ? nodeShown.document : null);
  reconcile(byId("questions"), nodeShown.document?.questions ?? [],
            (each) => `${each.tier} ${each.question}`, makeQuestion, drawQuestion);
}

/** What goes into a ticket: plain lines, times in UTC. */
function nodeText() {
  const {document: found} = nodeShown;
  if (!found) return "";
  const taken = utc(Date.parse(found.taken));
  const lines = [`${found.node} of ${found.cluster}, as ${found.agent} saw it at ${taken}`];
  if (found.process) {
    lines.push(processWords(found.process, utc), ...found.process.differences.map((each) => `differs from its peers: ${each}`));
  }
  for (const each of found.questions) {
    const said = each.said ? `: ${each.said}` : "";
    lines.push(`${each.tier} ${each.question}: ${stateWord(each)}${said}`);
    if (each.asked_at) lines.push(`  asked ${utc(Date.parse(each.asked_at))}, took ${took(each)}`);
    if (each.ok === false && each.last_answer_at) {
      lines.push(`  last answer ${utc(Date.parse(each.last_answer_at))}: ${each.last_answer}`);
    }
    for (const one of each.failures) {
      lines.push(`  failed ${one.times}× (${one.reason}), ${span(one)}`);
    }
  }
  return lines.join("\n") + "\n";
}

/** Without TLS a browser has no clipboard for a page; then what is selected is copied. */
async function copyNode() {
  const text = nodeText();
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const area = element("textarea");
    area.value = text;
    byId("node").append(area);
    area.select();
    document.execCommand("copy");
    area.remove();
    byId("copy").focus();
  }
  setText(byId("copied"), "Copied.");
}

byId("copy").addEventListener("click", copyNode);
byId("close").addEventListener("click", () => byId("node").close());
