// A node's detail, in a dialog: its version and settings, whether it may stop, and the newest answer of each check.
// It can be copied as text for a ticket.

import {byId, element, inWords, part, reconcile, setLines, setShape, setText, shape, showText} from "./elements.js";
import {ago, clock, clockTime, setTime, utc} from "./time.js";
import {TIERS} from "./names.js";
import {asOf} from "./api.js";
import {addressWith, go, named, remember} from "./address.js";
import {alertsOf, currentCluster, isFault} from "./state.js";
import {whyStale} from "./live.js";
import {Lookup} from "./lookup.js";
import {drawWindowOfNode} from "./window.js";

const NODE_RENEWED_MS = 2000;

const detail = new Lookup(followNode, NODE_RENEWED_MS);

/** The node that the address names, as {cluster, node, at}. `at` is a past moment, or null. */
function nodeInAddress() {
  const [cluster, node] = [currentCluster(), named("node")];
  return cluster && node ? {cluster, node, at: Date.parse(named("node_at")) || clock.past} : null;
}

/** Opens, renews or closes the dialog, as the address says. Call it often. */
export function followNode() {
  const wanted = nodeInAddress();
  if (!wanted) {
    detail.forget();
    drawWindowOfNode(null);
    return byId("node").close();
  }
  const {cluster, node, at} = wanted;
  const path = `api/v1/clusters/${encodeURIComponent(cluster.name)}/nodes/${encodeURIComponent(node)}${asOf(at)}`;
  detail.follow({subject: path, path, maxAgeMs: at === null ? NODE_RENEWED_MS : Infinity});
  drawNodeDetail(wanted);
  if (byId("node").open) return;
  setText(byId("copied"), "");
  byId("node").showModal();
}

/** `at` is a past moment, or null. */
export function openNode(cluster, node, at = null) {
  const ownMoment = at === null || at === clock.past ? null : new Date(at).toISOString();
  go(addressWith({node, node_at: ownMoment}, cluster));
}

function close() {
  remember("node", null);
  followNode();
}

/** Of a question that was not asked yet, that failed, that was answered. */
const FATES = {null: ["unknown", "unknown", "not asked yet"], false: ["down", "cross", "failed"],
               true: ["serving", "check", "answered"]};

const fateOf = (question) => FATES[question.shows_fault ? false : question.ok];

// The agent counts only the requests that get no answer.
const failuresInWords = (question) => question.failures.length === 0 ? (question.shows_fault ? "not counted" : "none")
  : question.failures.map((each) => `${inWords(each.reason)} ${each.times}×`).join(", ");

const stateWord = (question) => fateOf(question)[2];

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
  const [className, mark, word] = fateOf(each);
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

/** Why the dialog may not be true; empty if it is. */
function troubleOf(at) {
  if (at === null && whyStale()) return `${whyStale()} What you see may no longer be true.`;
  if (detail.status === 404 && at === null) return "The agent does not watch this node now.";
  return detail.error && `This node can't be read: ${detail.error}.`;
}

/** A node can pass all its own checks and still be red, for example if queries fail on it. */
function whyRed({cluster, node, at}) {
  if (at !== clock.past || !cluster.picture.culprits.some((each) => each.node === node)) return [];
  const its = alertsOf(cluster).filter((each) => isFault(each) && (each.node === node || each.nodes?.includes(node)));
  // The alerts about other nodes only repeat that they suffer from this one.
  const own = its.filter((each) => each.node === node);
  return [...new Set([...its.slice(0, 1), ...own].map((each) => each.description))];
}

function drawNodeDetail(wanted) {
  const {cluster, node, at} = wanted;
  const trouble = troubleOf(at);
  const found = detail.status === 404 ? null : detail.found;
  const present = at === null && !trouble ? found : null;  // only that can give advice
  setText(byId("node-title"), `${node} of ${cluster.name}`);
  setText(byId("node-trouble"), trouble);
  showText(byId("node-moment"), at !== null && `You see what was known at ${clockTime(at)}.`);
  const reasons = whyRed(wanted);
  byId("node-repair").hidden = reasons.length === 0;
  setLines(byId("node-reasons"), reasons);
  setText(byId("node-stop"), present?.ok_to_stop_text ?? "");
  byId("copy").disabled = !detail.found;
  drawProcess(found?.process);
  drawWindowOfNode(present);
  reconcile(byId("questions"), found?.questions ?? [], (each) => `${each.tier} ${each.question}`, makeQuestion, drawQuestion);
}

/** What goes into a ticket: plain lines, times in UTC. */
function nodeText() {
  const {found} = detail;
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
byId("close").addEventListener("click", close);
byId("node").addEventListener("cancel", close);
