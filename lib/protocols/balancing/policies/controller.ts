/**
 * An adaptive weighted-random policy that recomputes its weights every `controlInterval` from measured load
 * and capacity.
 *
 * The design is Protolab's own. The policy measures the arrival rate, and reads each server's mean service
 * time from its replies. From these, it computes the optimal static traffic split (Tantawi and Towsley 1985).
 * Server speeds need not be known in advance. Measurements are smoothed across intervals. Every server keeps
 * a minimum weight, because a server that got no traffic would never be measured again.
 */
import { AliasTable } from "../../../core/random/alias-table.ts";
import type { PolicyKind } from "./policy.ts";
import { bestShares } from "./split.ts";

/** Minimum weight of a server, as a fraction of an equal share. */
const MIN_SHARE = 0.02;
/** Weight of the latest interval in the moving averages. */
const SMOOTHING = 0.3;

export const controller: PolicyKind = {
  name: "controller",
  source: "Protolab's design, combining measured rates with Tantawi, Towsley, J. ACM 32(2), 1985",
  reads: "nothing",
  settings: ["controlInterval"],
  create(view) {
    const { controlInterval, dispatchers } = view.settings;
    const spent = new Float64Array(view.servers);
    const served = new Float64Array(view.servers);
    /** Mean service time of each server, or 0 if it is not known yet. */
    const service = new Float64Array(view.servers);
    let arrived = 0;
    let rate = 0;
    const equal = (): AliasTable => new AliasTable(new Float64Array(view.members.length).fill(1));
    let shares = equal();
    const reset = (): void => {
      const known = view.members.filter((server) => service[server] > 0);
      if (known.length === 0) {
        shares = equal();
        return;
      }
      const mean = known.reduce((sum, server) => sum + service[server], 0) / known.length;
      const rates = view.members.map((server) => 1 / (service[server] || mean));
      const best = bestShares(rates, rate * dispatchers);
      shares = new AliasTable(best.map((share) => Math.max(share, MIN_SHARE / best.length)));
    };
    const learn = (server: number, seconds: number): void => {
      spent[server] += seconds;
      served[server]++;
    };
    return {
      choose() {
        arrived++;
        return view.members[shares.draw(view.random)];
      },
      answered: (server, _latency, seconds) => learn(server, seconds),
      // Count timed-out attempts too. They are the slowest, so ignoring them would make a slow server look
      // fast.
      answeredLate: learn,
      control() {
        const now = arrived / controlInterval;
        rate = rate === 0 ? now : rate + SMOOTHING * (now - rate);
        arrived = 0;
        for (let server = 0; server < view.servers; server++) {
          if (served[server] === 0) continue;
          const mean = spent[server] / served[server];
          // Give less weight to an interval with few samples.
          const weight = service[server] === 0 ? 1 : SMOOTHING * Math.min(1, served[server] / 100);
          service[server] += weight * (mean - service[server]);
          spent[server] = 0;
          served[server] = 0;
        }
        reset();
      },
      membersChanged: reset,
    };
  },
};
