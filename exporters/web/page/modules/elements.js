// Building blocks of the page.

export const byId = (id) => document.getElementById(id);

export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Hides the element if there is no text. */
export function showText(element, text) {
  element.hidden = !text;
  setText(element, text || "");
}

export function element(tag, className = "", text = "") {
  const made = document.createElement(tag);
  if (className) made.className = className;
  if (text) made.textContent = text;
  return made;
}

export function shape(name) {
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  svg.setAttribute("class", "shape");
  svg.setAttribute("aria-hidden", "true");
  svg.append(document.createElementNS("http://www.w3.org/2000/svg", "use"));
  setShape(svg, name);
  return svg;
}

export function setShape(svg, name) {
  const href = `#shape-${name}`;
  if (svg.firstChild.getAttribute("href") !== href) svg.firstChild.setAttribute("href", href);
}

/** Children of `parent` become `items`, in their order; what stays keeps focus and openness. */
export function reconcile(parent, items, keyOf, make, update) {
  const old = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  let place = parent.firstChild;
  for (const item of items) {
    const key = keyOf(item);
    let child = old.get(key);
    if (child) {
      old.delete(key);
    } else {
      child = make(item);
      child.dataset.key = key;
    }
    if (child === place) place = place.nextSibling;
    else parent.insertBefore(child, place);
    update(child, item);
  }
  for (const left of old.values()) left.remove();
}

/** Children of `list` become one item for each text. */
export function setLines(list, texts) {
  reconcile(list, [...texts.entries()], ([index]) => String(index), () => element("li"), (item, [, text]) => setText(item, text));
}

/** Places `item` in a lane by percent; the least that is seen is left to the style sheet. */
export function place(item, each, view) {
  const inside = (ms) => Math.min(Math.max(ms, view.from), view.to);
  const percent = (ms) => 100 * (inside(ms) - view.from) / (view.to - view.from);
  item.style.left = `min(${percent(each.from)}%, 100% - var(--least))`;  // what begins now, too
  item.style.width = `${percent(each.to) - percent(each.from)}%`;
}

/** The name of a reason, as a person says it. */
export const inWords = (name) => name.replace(/_/g, " ");

export const part = (parent, name) => parent.querySelector(`:scope .${name}`);

/** host:port, which a narrow card breaks before the port and nowhere else if it can. */
export function setAddress(element, address) {
  if (element.textContent === address) return;
  const colon = Math.max(0, address.lastIndexOf(":"));
  element.replaceChildren(address.slice(0, colon), document.createElement("wbr"),
                          address.slice(colon));
}
