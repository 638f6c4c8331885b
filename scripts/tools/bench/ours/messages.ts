/**
 * Prints samples of one protocol's cost per message as JSON. The arguments are the cases and the effort, both
 * as JSON. This file is bundled, as the code of a study is.
 */
import { sampleCosts } from "../message-cost.ts";

const [cases, effort] = process.argv.slice(2);
console.log(JSON.stringify(sampleCosts(JSON.parse(cases), JSON.parse(effort))));
