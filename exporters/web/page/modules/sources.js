// A line for each data source, those in trouble first. A long list shows its beginning, and can be searched.

import {byId, element, part, reconcile, setShape, setText, shape, showText} from "./elements.js";
import {isOfIngestion} from "./groups.js";
import {STATES} from "./names.js";
import {redraw} from "./state.js";

const MOST_LINES = 10;  // until a person wants all

let showsAll = false;

const count = (number) => number.toLocaleString("en");

/** The figures of a stream that the agent's note lacks. */
function figuresOf({rows, tasks}) {
  if (!rows) return "";
  const running = tasks?.running ? `; ${count(tasks.running)} ${tasks.running > 1 ? "tasks run" : "task runs"}` : "";
  return `${count(rows.kept)} rows kept, ${count(rows.unparseable)} unparseable, ${count(rows.thrown_away)} thrown away${running}`;
}

/** The names of the data sources that an alert blames, directly or by a supervisor. */
function blamedSources({picture, supervisors}) {
  const names = new Set(picture.culprits.filter(isOfIngestion).map((each) => each.node));
  return names.union(new Set(supervisors.filter((each) => names.has(each.id)).map((each) => each.data_source)));
}

function makeLine() {
  const line = element("li");
  const state = element("span", "state");
  const what = element("span", "what");
  state.append(shape("unknown"), " ", element("span", "word"));
  what.append(element("span", "note"), element("div", "figures"));
  line.append(element("span", "name"), state, what);
  return line;
}

function drawLine(line, source, isCulprit) {
  const [className, mark, word] = STATES[source.state] ?? STATES.unknown;
  const haveJobsFailed = source.in_trouble && className !== "affected";
  const repair = className === "affected" ? `to repair: ${word}` : "to repair";
  line.className = isCulprit ? "culprit" : haveJobsFailed ? "affected" : className;
  setShape(part(line, "shape"), isCulprit ? "cross" : haveJobsFailed ? "warning" : mark);
  setText(part(line, "name"), source.name);
  setText(part(line, "word"), isCulprit ? repair : word);
  setText(part(line, "note"), source.note);
  showText(part(line, "figures"), figuresOf(source));
}

export function drawDataSources(cluster) {
  const all = cluster.data_sources;
  const isLong = all.length > MOST_LINES;
  const wanted = isLong ? byId("sources-filter").value.trim().toLowerCase() : "";
  const blamed = blamedSources(cluster);
  const found = all.filter((each) => each.name.toLowerCase().includes(wanted))
    .sort((a, b) => blamed.has(b.name) - blamed.has(a.name));
  const troubled = all.filter((each) => each.in_trouble || blamed.has(each.name)).length;
  byId("sources").hidden = all.length === 0;
  byId("sources-search").hidden = !isLong;
  showText(byId("sources-count"), troubled && `${count(troubled)} of ${count(all.length)} in trouble`);
  reconcile(byId("source-lines"), showsAll ? found : found.slice(0, MOST_LINES), (each) => each.name, makeLine,
            (line, source) => drawLine(line, source, blamed.has(source.name)));
  setText(byId("sources-none"), wanted && found.length === 0 ? "No data source has this in its name." : "");
  showText(byId("sources-all"), found.length > MOST_LINES && (showsAll ? `Show only ${MOST_LINES}` : `Show all ${count(found.length)}`));
  byId("sources-all").setAttribute("aria-expanded", showsAll);
}

byId("sources-filter").addEventListener("input", redraw);
byId("sources-all").addEventListener("click", () => {
  showsAll = !showsAll;
  redraw();
});
