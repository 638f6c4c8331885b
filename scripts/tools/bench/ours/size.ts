/** Runs `protolab size`, and reports its wall-clock time and the number of servers that it found. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { childArguments, report } from "../child.ts";
import { ROOT } from "../tools.ts";

const DAY = ["schedule=0 h=100/s,8 h=100/s,12 h=1000/s,16 h=100/s", "every=24h"];
const QUESTIONS: Readonly<Record<string, readonly string[]>> = {
  large: [
    "serviceTime=100ms",
    "rate=7000/s",
    "--find",
    "servers=1:2000",
    "--meet",
    "clientLatency <= 340 ms",
  ],
  day: ["serviceTime=10ms", ...DAY, "--find", "servers=1:40", "--meet", "clientLatency <= 25 ms"],
};

const { variant, operations } = childArguments();
const program = join(ROOT, "scripts", "protolab.mjs");
const words = ["size", "balancer", "policy=random", "seed=1", ...QUESTIONS[variant]];
const begun = performance.now();
let servers = 0;
for (let i = 0; i < operations; i++) {
  const printed = execFileSync(process.execPath, [program, ...words, "--workers", "1", "--quiet", "--json"], {
    encoding: "utf8",
    env: { ...process.env, PROTOLAB_REUSE: "off" },
  });
  servers += (JSON.parse(printed) as { answer: { servers: number } }).answer.servers;
}
report("size", variant, operations, (performance.now() - begun) / 1000, servers / operations);
