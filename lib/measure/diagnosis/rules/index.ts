/** The rules of the diagnosis, in the order in which they apply. */

import { cycleRules } from "../cycles.ts";
import { nearSaturation } from "../deployment.ts";
import { freeConflicts, freeLock } from "../entry-nodes.ts";
import type { Rule } from "../rule.ts";
import * as setup from "../setup.ts";
import { silence } from "../silence.ts";
import { clientWindow, packetLoss } from "../transport.ts";
import * as batches from "./batches.ts";
import { unconfirmedCapacity, unconfirmedLoad } from "./capacity.ts";
import { censoredSamples, growingCourse, missingSamples, risingCourse } from "./courses.ts";
import { freePayloads } from "./free-payloads.ts";
import { hiddenTail, unseenHolds } from "./holds.ts";
import { identicalRuns } from "./identical-runs.ts";
import * as losses from "./losses.ts";
import * as overload from "./overload.ts";
import * as processes from "./processes.ts";
import * as relaxation from "./relaxation.ts";
import * as settling from "./settling.ts";
import { starvation, unmeasuredUsers } from "./starvation.ts";
import * as timing from "./timing.ts";

export const RULES: readonly Rule[] = [
  // No length of the runs would give a mean.
  overload.provenDemand,
  { code: "limit", regimes: ["aborted"], effect: "limit", check: ({ limit }) => limit },
  silence,
  overload.littleServed,
  overload.collapse,
  losses.fewAnswers,
  overload.infiniteWait,
  // A part of a cycle can look like an overload.
  timing.coveredWait,
  settling.firstPeriod,
  overload.manyTimeouts,
  overload.growingLatency,
  overload.growthOverSchedule,
  overload.growingMetric,
  overload.growingBacklog,
  // Longer runs would not serve a starved client.
  { ...starvation, effect: "partly answered" },
  settling.cutShort,
  settling.drift,
  settling.fewIndependent,
  settling.nearCapacity,
  settling.suspectedGrowth,
  settling.hiddenNearCapacity,
  overload.unnoticedBacklog,
  overload.disturbedMetric,
  processes.growingQuantity,
  growingCourse,
  censoredSamples,
  missingSamples,
  starvation,
  // The runs still reflect their start.
  timing.coldStart,
  timing.firstCycle,
  overload.risingMetric,
  risingCourse,
  settling.longDurations,
  processes.driftingQuantity,
  relaxation.coldQueue,
  unmeasuredUsers,
  settling.driftUnderFaults,
  losses.lostRequests,
  losses.lostWork,
  losses.unfinishedMeasurements,
  // The intervals may not cover. A heavy tail is the more specific cause.
  batches.shortBatches,
  batches.correlatedBatches,
  unseenHolds,
  hiddenTail,
  identicalRuns,
  relaxation.fewBusyPeriods,
  relaxation.rareWork,
  losses.partlyAnswered,
  // The runs may not be those that the user meant.
  unconfirmedCapacity,
  unconfirmedLoad,
  setup.singleKey,
  setup.restartedVariables,
  setup.unitlessNumbers,
  setup.changedMessages,
  freePayloads,
  timing.missedFault,
  timing.earlyFault,
  timing.lateFault,
  timing.slowWait,
  ...cycleRules,
  setup.extendedTimeouts,
  setup.inflatedDelays,
  setup.bypassedLinks,
  setup.sparedBacklog,
  freeConflicts,
  freeLock,
  setup.hiddenStaleness,
  setup.stragglers,
  setup.unevenUsers,
  setup.missingEvents,
  processes.stuckProcess,
  ...processes.pitfalls,
  processes.missingValue,
  processes.unknownTime,
  processes.keptLevel,
  processes.countedRejections,
  processes.countedAtCapacity,
  batches.fewRuns,
  packetLoss,
  clientWindow,
  nearSaturation,
];
