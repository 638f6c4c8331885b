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
      meaning:
        "where a commit must be stored before it is acknowledged: in memory, on the primary's disk, or on the standbys",
      default: "on",
      source: MANUAL,
      as: {
        // The software overhead is lower with `synchronous_commit=off`. In the other modes, most of the
        // overhead comes from waking a process after the disk write.
        off: { mode: "asynchronous", fsync: "none", requestDelay: "lognormal(p50=0.36 ms, p99=0.9 ms)" },
        local: { mode: "asynchronous" },
        remote_write: { mode: "semi-synchronous" },
        on: { mode: "semi-synchronous" },
        remote_apply: { mode: "semi-synchronous" },
      },
    },
    synchronous_standby_names: {
      meaning: "number of standbys that a commit waits for; by default, PostgreSQL waits for no standby",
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
    "the overhead is the median and p99 latency of one INSERT on an idle machine with synchronous_commit=local, minus the disk write; with synchronous_commit=off, the measured latency is used unchanged",
  measured:
    "4 of 4 medians within 3% and p99s within 10%: standbys 10 and 40 ms away; two other cases were used for calibration (npx protolab reproduce postgres_measured)",
};
