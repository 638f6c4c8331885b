/**
 * Compartmentalized MultiPaxos throughput, predicted from message counts alone and from a per-message time
 * for each role.
 *
 * The times are fitted to three rows of the ablation study, each with a different bottleneck: the proxy
 * leaders (with two of them), the replicas (with seven proxy leaders), and the leader. Nothing is fitted to
 * plain MultiPaxos.
 */
import { DataError } from "../../core/errors.ts";
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

const COUNTING_NOTE =
  "if all messages cost the same, message counts predict a speedup of 3.5, because the MultiPaxos leader handles 3f + 4 = 7 messages per command and the decoupled leader handles 2. But the measured throughputs imply different costs: 3.3 us per message for the decoupled leader (150,000 commands/s) and 5.7 us for the MultiPaxos leader (25,000 commands/s). The MultiPaxos leader spends 1.7 times as long per message, because it also broadcasts, collects votes, executes, and replies. Multiplying 3.5 by 1.7 gives the measured speedup of 6";
const ROLES_NOTE =
  "when each role has its own time per message, a broadcast costs more than a client message, which explains part of the difference from the published value. The rest arises because the MultiPaxos leader does every kind of work and spends 5.7 us per message, while no single role spends more than 4.9 us";
const UNREPLICATED_NOTE =
  "an unreplicated server handles two messages per command, as the decoupled leader does, although one of the server's messages is the reply to the client. The server is faster, presumably because it does less bookkeeping, which message counts do not capture";

const SETTINGS = {
  twoProxies: "decoupled MultiPaxos 2 proxy leaders 2 replicas",
  sevenProxies: "7 proxy leaders",
  leaderBound: "10 proxy leaders 3 replicas (leader-bound)",
} as const;

export const compartmentalizedPaxos: Reproduction = {
  table: "compartmentalized_paxos",
  tried:
    "throughput is predicted in two ways: from message counts alone, and from a time per message for each role, fitted to 3 rows of the paper's ablation study; rows that use batching are omitted",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10%");
    const measured = (protocol: string): number => {
      const row = cases.table.rows.find((one) => one.protocol === protocol && one.batched === 0);
      if (row === undefined) throw new DataError(`${cases.table.name}: row "${protocol}" is missing`);
      return Number(row.peak_cmds_per_s);
    };
    const at = (proxyLeaders: number, replicas: number, times = {}) =>
      models.compartmentalized({ faults: 1, proxyLeaders, replicas, rows: 2, columns: 2, ...times });
    // The model defaults to 10 us per message. Time per message is inversely proportional to throughput, so
    // each role's time is found by scaling this default.
    const unit = 1e-5;
    const fitted = {
      proxyTime: (unit * at(2, 2).proxyRate) / measured(SETTINGS.twoProxies),
      replicaTime: (unit * at(7, 2).replicaRate) / measured(SETTINGS.sevenProxies),
      leaderTime: (unit * at(10, 3).leaderRate) / measured(SETTINGS.leaderBound),
      // The four acceptors, which form a grid with two columns, are never the bottleneck. Assume that each is
      // as fast as a proxy leader.
      acceptorTime: (unit * at(2, 2).proxyRate) / measured(SETTINGS.twoProxies),
    };
    const throughput = "throughput, times per role [1/s]";
    for (const [name, proxies, replicas] of [
      [SETTINGS.twoProxies, 2, 2],
      [SETTINGS.sevenProxies, 7, 2],
      [SETTINGS.leaderBound, 10, 3],
    ] as const) {
      const { maxThroughput } = at(proxies, replicas, fitted);
      cases.calibrated(name, throughput, measured(name), maxThroughput, tolerance);
    }
    const plain = "MultiPaxos";
    const whole = "Compartmentalized MultiPaxos";
    const best = at(10, 3, fitted);
    cases.calibrated(whole, throughput, measured(whole), best.maxThroughput, tolerance);
    cases.formula(plain, throughput, measured(plain), best.directThroughput, tolerance, ROLES_NOTE);
    const ratio = measured(whole) / measured(plain);
    const counted = at(10, 3, { leaderTime: unit, proxyTime: unit, acceptorTime: 0, replicaTime: unit });
    const name = `${whole} over ${plain}`;
    cases.formula(name, "ratio, counting messages", ratio, counted.speedUp, tolerance, COUNTING_NOTE);
    cases.formula(name, "ratio, times per role", ratio, best.speedUp, tolerance, ROLES_NOTE);
    cases.formula(
      "Unreplicated",
      "throughput, as the decoupled leader [1/s]",
      measured("Unreplicated"),
      best.leaderRate,
      tolerance,
      UNREPLICATED_NOTE,
    );
    return cases.list;
  },
};
