/** Preset for PostgreSQL with streaming replication, covering the settings that control commit latency. */
import { FSYNC, serverCalibration } from "./calibration.ts";
import type { Product } from "./product.ts";

const MANUAL = "PostgreSQL 15, 20.5 and 20.6";

export const postgres: Product = {
  name: "postgres",
  title: "PostgreSQL with streaming standbys",
  version: "15",
  protocol: "primary-backup",
  settings: {
    synchronous_commit: {
      meaning: "what a commit waits for: nothing, the primary's own disk, or standbys too",
      default: "on",
      source: MANUAL,
      as: {
        // Overhead is lower here. In the other modes, most of it comes from waking a process after the disk
        // write.
        off: { mode: "asynchronous", fsync: "none", requestDelay: "lognormal(p50=0.36 ms, p99=0.9 ms)" },
        local: { mode: "asynchronous" },
        remote_write: { mode: "semi-synchronous" },
        on: { mode: "semi-synchronous" },
        remote_apply: { mode: "semi-synchronous" },
      },
    },
    synchronous_standby_names: {
      meaning: "how many of the standbys a commit waits for; as in the manual, none are named by default",
      source: MANUAL,
      as: { "ANY 1 (*)": { acks: "1" }, "ANY 2 (*)": { acks: "2" } },
    },
  },
  costs: { requestDelay: "lognormal(p50=0.64 ms, p99=2.6 ms)" },
  calibration: serverCalibration(
    "pgbench -n -M prepared -f INSERT.sql -c 1 -T 20",
    "PGOPTIONS='-c synchronous_commit=off' pgbench -n -M prepared -f INSERT.sql -c 16 -T 20",
    FSYNC,
  ),
  costsSource:
    "median and 99th percentile of one INSERT on an idle machine with synchronous_commit=local, less its disk write; with off, these themselves",
  measured:
    "4 of 4 medians within 3 % and 99th percentiles within 10 %, two more of each were fitted: standbys 10 and 40 ms away (npx protolab reproduce postgres_measured)",
};
