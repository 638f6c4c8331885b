/** The models that have reference points, and a check of a model against a point. */
import type { AnyModel } from "../formula/model.ts";
import { ballsInBins } from "./balancing/balls-in-bins.ts";
import { dChoicesFluid } from "./balancing/d-choices-fluid.ts";
import { fanOutLatency, fanOutSlow } from "./balancing/fan-out.ts";
import { hedgedLatency } from "./balancing/hedged-latency.ts";
import { hedgedQueue } from "./balancing/hedged-queue.ts";
import { joinIdleQueue } from "./balancing/join-idle-queue.ts";
import { joinShortestQueue } from "./balancing/join-shortest-queue.ts";
import { retryAmplification } from "./balancing/retry-amplification.ts";
import { retryRecovery } from "./balancing/retry-recovery.ts";
import { staticSplit } from "./balancing/static-split.ts";
import { supermarket } from "./balancing/supermarket.ts";
import { allenCunneen } from "./queueing/allen-cunneen.ts";
import { closedBounds } from "./queueing/closed-bounds.ts";
import { closedClasses } from "./queueing/closed-classes.ts";
import { closedMva, closedSchweitzer } from "./queueing/closed-network.ts";
import { dM1, ekM1 } from "./queueing/ek-m1.ts";
import { erlangB } from "./queueing/erlang-b.ts";
import { erlangBCapacity, erlangBServers } from "./queueing/erlang-b-planning.ts";
import { forkJoin } from "./queueing/fork-join.ts";
import { kingman, kraemerLangenbachBelz, marchal } from "./queueing/gg1.ts";
import { giM1 } from "./queueing/gi-m1.ts";
import { jackson } from "./queueing/jackson.ts";
import { md1 } from "./queueing/md1.ts";
import { mg1 } from "./queueing/mg1.ts";
import { mg1Preemptive, mg1Priority } from "./queueing/mg1-priority.ts";
import { mg1Ps } from "./queueing/mg1-ps.ts";
import { mg1GammaQuantile, mg1Quantiles } from "./queueing/mg1-quantiles.ts";
import { mmInf } from "./queueing/mm-inf.ts";
import { mm1 } from "./queueing/mm1.ts";
import { mm1Transient } from "./queueing/mm1-transient.ts";
import { mmc } from "./queueing/mmc.ts";
import { mm1k, mmck } from "./queueing/mmck.ts";
import { amdahl, little, usl } from "./queueing/scalability.ts";
import { QUEUEING_POINTS, type ReferencePoint } from "./reference-points.fixture.ts";
import { BALANCING_POINTS } from "./reference-points-balancing.fixture.ts";
import { PLACEMENT_POINTS } from "./reference-points-placement.fixture.ts";
import { boundedLoad } from "./sharding/bounded-load.ts";
import { hotShard } from "./sharding/hot-shard.ts";
import { keyShares } from "./sharding/key-shares.ts";
import { keysMoved } from "./sharding/keys-moved.ts";
import { lruHitShare } from "./sharding/lru-hit-share.ts";
import { resharding } from "./sharding/resharding.ts";
import { ringHeirs } from "./sharding/ring-heirs.ts";
import { scanFanOut } from "./sharding/scan-fan-out.ts";
import { smallCache } from "./sharding/small-cache.ts";

export const REFERENCE_POINTS: Readonly<Record<string, readonly ReferencePoint[]>> = {
  ...QUEUEING_POINTS,
  ...BALANCING_POINTS,
  ...PLACEMENT_POINTS,
};

export const MODELS: readonly AnyModel[] = [
  mm1,
  mmc,
  md1,
  mg1,
  mg1Ps,
  kingman,
  marchal,
  kraemerLangenbachBelz,
  allenCunneen,
  mmck,
  mm1k,
  mmInf,
  erlangB,
  erlangBCapacity,
  erlangBServers,
  mg1Priority,
  mg1Preemptive,
  giM1,
  ekM1,
  dM1,
  forkJoin,
  jackson,
  closedBounds,
  closedMva,
  closedSchweitzer,
  closedClasses,
  little,
  amdahl,
  usl,
  mm1Transient,
  mg1Quantiles,
  mg1GammaQuantile,
  supermarket,
  joinShortestQueue,
  joinIdleQueue,
  staticSplit,
  fanOutSlow,
  fanOutLatency,
  hedgedLatency,
  hedgedQueue,
  retryAmplification,
  retryRecovery,
  ballsInBins,
  dChoicesFluid,
  keyShares,
  keysMoved,
  ringHeirs,
  boundedLoad,
  hotShard,
  scanFanOut,
  smallCache,
  lruHitShare,
  resharding,
].map((model) => model as unknown as AnyModel);

/** Returns true if the model's outputs match the reference point. */
export function gives(model: AnyModel, { given, gives: expected }: ReferencePoint): boolean {
  try {
    const outputs = model(given);
    return Object.entries(expected).every(([name, value]) => {
      const [truth, within] = typeof value === "number" ? [value, 1e-9 * Math.abs(value) + 1e-12] : value;
      return Math.abs(outputs[name] - truth) <= within;
    });
  } catch {
    return false;
  }
}
