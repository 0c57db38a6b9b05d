// Keeps the place on the page over a reload. The browser can't, because the page is short until the agent has answered.

let wanted = performance.getEntriesByType("navigation")[0]?.type === "reload" ? history.state?.scrollY : undefined;

new ResizeObserver(() => { if (wanted) scrollTo(0, wanted); }).observe(document.body);
for (const name of ["wheel", "pointerdown", "keydown"]) addEventListener(name, () => { wanted = undefined; }, {passive: true});
addEventListener("scrollend", () => { if (!wanted) history.replaceState({scrollY}, ""); });
