// Asks Grafana's own library for the texts and colours of values: node grafana.js FOLDER_OF_THE_LIBRARY
// Reads a JSON list of {config, value}, where `config` has the settings of a field. Prints a list of [text, colour].
"use strict";

const { readFileSync } = require("node:fs");

async function load(folder) {
  // The library expects a browser. These stand-ins are enough to load it.
  globalThis.window = { addEventListener() {} };
  globalThis.navigator ??= { languages: ["en"] };
  // Node 18 can't `require` this dependency, because it is an ES module.
  const d3 = require.resolve("d3-interpolate", { paths: [folder] });
  require.cache[d3] = { loaded: true, exports: await import(d3) };
  return require(folder);
}

load(process.argv[2]).then(grafana => {
  const theme = grafana.createTheme();
  const names = new Map(["green", "blue", "purple", "yellow", "orange", "red", "text"]
    .map(name => [theme.visualization.getColorByName(name), name]));
  console.log(JSON.stringify(JSON.parse(readFileSync(0, "utf8")).map(({ config, value }) => {
    config.thresholds.steps[0].value = -Infinity;  // as in Grafana; JSON has null for it
    const shown = grafana.getDisplayProcessor({ field: { type: "number", config, values: [value] }, theme })(value);
    return [grafana.formattedValueToString(shown), names.get(shown.color) ?? shown.color];
  })));
});
