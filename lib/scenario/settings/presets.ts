/** The defaults that the settings `testbed` and `ycsb` select. */
import type { Settings } from "../../core/settings/setting-texts.ts";
import { USUAL_FSYNC } from "../../core/settings/shared/machine.ts";

const EVERY_TESTBED = {
  within: "0.2 ms",
  transport: "tcp",
  framing: "ethernet",
  fsync: USUAL_FSYNC,
  keys: "1000000",
  clients: "every site",
  // Closed-loop users would otherwise move in lockstep.
  think: "exponential(mean=20 us)",
} as const;

/** The defaults of each built-in testbed. They replace the shared defaults and those of a protocol. */
export const TESTBEDS: Readonly<Record<string, Settings>> = {
  lan: { ...EVERY_TESTBED, rtt: "0.2 ms", bandwidth: "10 Gbit/s" },
  zones: { ...EVERY_TESTBED, sites: "zone a,zone b,zone c", rtt: "1 ms", bandwidth: "10 Gbit/s" },
  regions: {
    ...EVERY_TESTBED,
    sites: "Washington DC,Frankfurt,Tokyo,Dallas,London,Sydney,Toronto,Madrid,Osaka",
    rttMatrix: "ibm-cloud-regions-2026",
    bandwidth: "1 Gbit/s",
  },
};

const EVERY_YCSB = { keys: "1000000", payload: "1 kB", popularity: "scrambled" } as const;

/** The defaults of YCSB's core workloads (github.com/brianfrankcooper/YCSB/wiki/Core-Workloads). */
export const YCSB: Readonly<Record<string, Settings>> = {
  a: { ...EVERY_YCSB, readShare: "0.5" },
  b: { ...EVERY_YCSB, readShare: "0.95" },
  c: { ...EVERY_YCSB, readShare: "1" },
  d: { ...EVERY_YCSB, readShare: "0.95", popularity: "latest" },
  e: { ...EVERY_YCSB, readShare: "0.95", scanLength: "100" },
  f: { ...EVERY_YCSB, readShare: "0.5", transactionSize: "1" },
};
