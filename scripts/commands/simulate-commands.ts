/** The commands that answer one question about one system: how fast it is, and how many machines it needs. */

import { settingsHelp } from "../../lib/scenario/names.ts";
import type { SimulateFlags } from "../../lib/scenario/simulation/report.ts";
import type { DayFlags } from "./day.ts";
import {
  type Add,
  type Choose,
  CONTROL_VARIATE_OPTION,
  collect,
  JSON_OPTION,
  QUIET_OPTION,
  type RunFlags,
  WORKERS_OPTION,
} from "./shared-options.ts";
import type { SizeFlags } from "./size.ts";

export function addSimulation(add: Add, choose: Choose): void {
  const simulate = 'simulate raft --set nodes=5 --set rtt="10 ms" --set fsync="1 ms" --set rate="2000 1/s"';
  add(
    "simulate <protocol> [settings...]",
    "simulate a protocol (a name, or a file with your own) with the machines and the load that you set",
    simulate,
  )
    .option(
      "--set <key=value>",
      "a setting; may be repeated; values take units; also as --key value, or key=value alone",
      collect,
      [],
    )
    .option("--fault <what>", 'a fault; may be repeated: "crash node=leader at=5s lasts=2s"', collect, [])
    .option(...CONTROL_VARIATE_OPTION)
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .addHelpText("after", () => settingsHelp())
    .action(
      (
        name: string,
        more: readonly string[],
        options: RunFlags & Pick<SimulateFlags, "set" | "fault" | "controlVariate">,
      ) =>
        choose(async (t) =>
          (await import("../../lib/scenario/simulation/report.ts")).simulate(t, name, {
            ...options,
            set: [...options.set, ...more],
          }),
        ),
    );
}

export function addDay(add: Add, choose: Choose): void {
  add(
    "day <protocol> [settings...]",
    "estimate the latencies, losses, and costs of a whole day",
    'day balancer --set schedule=load_llm_day#chat --requests 1e8 --set nodes=95 --set serviceTime="50 ms"',
  )
    .option("--set <key=value>", "a setting, as for simulate; schedule is the load of the day", collect, [])
    .option("--requests <count>", "scale the load to this many requests in all (default: as recorded)")
    .option("--within <time>", "also count the requests answered within this time")
    .option("--piece <time>", "length of the pieces that are simulated (default: 2 min, or more)")
    .option("--before <time>", "time simulated before each piece, not measured (default: 30 s, or more)")
    .option("--effort <factor>", "multiply the number of simulated requests by this (default: 1)")
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((name: string, more: readonly string[], options: DayFlags) =>
      choose(async (t) =>
        (await import("./day.ts")).day(t, name, { ...options, set: [...options.set, ...more] }),
      ),
    );
}

export function addSizing(add: Add, choose: Choose): void {
  const size = 'size balancer --find servers=1:200 --meet "clientLatency.p99 <= 100 ms" --set rate="900 1/s"';
  add(
    "size <protocol> [settings...]",
    "find the fewest machines that meet a target, and what they cost",
    size,
  )
    .option(
      "--find <parameter=from:to>",
      "parameter to minimise, with its range: servers=1:200; if repeated, find the cheapest combination",
      collect,
      [],
    )
    .option("--meet <target>", 'a target; may be repeated: "clientLatency.p99 <= 100 ms"', collect, [])
    .option(
      "--survive <machines>",
      'meet the targets also while these are down: "1 server", "1 zone", "1 server within 30 s"',
      collect,
      [],
    )
    .option("--highest", "find the highest value that meets the target, such as the highest rate")
    .option("--during <peak>", "meet the targets at the highest load of the schedule or recorded day")
    .option(
      "--machine <name>",
      "price of a machine: aws/c7g.large@eu-central-1, prices.csv#ours, or US dollars an hour",
    )
    .option("--set <key=value>", "a setting, as for simulate; may be repeated", collect, [])
    .option("--fault <what>", "a fault, as for simulate; may be repeated", collect, [])
    .option("--confidence <share>", "probability that the answer is right (default: 0.95)")
    .option(
      "--effort <factor>",
      "multiply the operations by this for candidates close to a target (default: 1)",
    )
    .option(...WORKERS_OPTION)
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .addHelpText("after", "\nExit code 1: no value meets the targets.")
    .action((name: string, more: readonly string[], options: SizeFlags) =>
      choose(async (t) =>
        (await import("./size.ts")).size(t, name, { ...options, set: [...options.set, ...more] }),
      ),
    );
}
