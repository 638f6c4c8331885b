/** Prints the closing lines of `.ci/run`. Its arguments are the log of costs and the run's duration in seconds. */
import { ciCostLines, readCostLog } from "./test-runner/ci-costs.ts";

const [log, wallSeconds] = process.argv.slice(2);
console.log(ciCostLines(readCostLog(log), Number(wallSeconds)).join("\n"));
