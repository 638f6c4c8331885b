/**
 * Times fuzzing runs. The variant is `walks PROTOCOL` (random walks of 200 actions) or `schedules PROTOCOL`
 * (fault schedules of 10 simulated seconds).
 *
 * It runs the same bundle as `protolab check`, but does not time building or loading it. It measures CPU
 * time, so other load on the machine has little effect. The reported mean is the fraction of runs that pass,
 * which must be 1.
 */
import { partCode } from "../../../../lib/fuzzing/campaign-code.ts";
import { childArguments, report } from "../child.ts";

const { variant, size: nodes, operations: count, seed } = childArguments();
const [kind, protocol] = variant.split(" ");
const { runPart } = partCode();
const counts = { walks: kind === "walks" ? count : 0, schedules: kind === "schedules" ? count : 0 };
const from = seed * 1_000_000;
const begun = process.cpuUsage().user;
const { walks, schedules } = runPart({ protocol, mutant: null, nodes, settings: {}, from, ...counts });
const wrong = walks.violations + schedules.violations + schedules.stuck;
report(kind, protocol, count, (process.cpuUsage().user - begun) / 1e6, 1 - wrong / count);
