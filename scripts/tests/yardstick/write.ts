/** Scores this checkout, and replaces its rows in the table. Arguments: the first seed and any regimes. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { NO_COUNTS, scoreOf } from "./score.ts";
import { SITUATIONS } from "./situations.ts";

const FILE = "data/golden/yardstick.csv";
const HEADER = [
  "# source: Protolab's studies of queues with exact answers, written by scripts/tests/yardstick/write.ts",
  "# units: numbers of studies, and of simulated events",
  ["regime", "seed", ...Object.keys(NO_COUNTS)].join(),
];

const [seed = "1000000", ...named] = process.argv.slice(2);
for (const regime of new Set(SITUATIONS.map((one) => one.regime))) {
  if (named.length > 0 && !named.some((name) => regime.includes(name))) continue;
  const line = [regime, seed, ...Object.values(await scoreOf(regime, Number(seed)))].join();
  const known = existsSync(FILE) ? readFileSync(FILE, "utf8").trim().split("\n") : HEADER;
  const others = known.filter((one) => !one.startsWith(`${regime},`));
  writeFileSync(FILE, `${[...others, line].join("\n")}\n`);
  console.log(line);
}
