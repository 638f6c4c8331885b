/** Lists the parts of Protolab that a worker takes from its own library. Others are copied like a user's code. */

import { SlidingLog } from "../core/collections/sliding-log.ts";
import * as distributions from "../core/distributions.ts";
import * as errors from "../core/errors.ts";
import { AliasTable } from "../core/random/alias-table.ts";
import * as random from "../core/random/random.ts";
import { drawFrom } from "../core/settings/data-settings.ts";
import * as parameters from "../core/settings/parameters.ts";
import { majority } from "../core/spec/system.ts";
import * as units from "../core/units.ts";
import { defineSemantics } from "../semantics/index.ts";
import { StateMachine } from "../semantics/state-machine.ts";
import { counted, observed, timeUntil } from "../simulation/custom-metrics.ts";
import { nearestNodes } from "../simulation/nearest-nodes.ts";
import { ServiceStation } from "./balancing/service-station.ts";
import { estimateBytes } from "./complete-protocol.ts";
import { protocolNamed } from "./index.ts";
import { Calls, Group } from "./parts/calls.ts";
import { Certificates } from "./parts/certificates.ts";
import { inGroups, withParts } from "./parts/own-parts.ts";
import { partIn } from "./parts/with-parts.ts";

export const PROTOCOL_LIBRARY = {
  ...distributions,
  ...errors,
  ...parameters,
  ...random,
  ...units,
  AliasTable,
  SlidingLog,
  StateMachine,
  defineSemantics,
  drawFrom,
  counted,
  estimateBytes,
  majority,
  nearestNodes,
  protocolNamed,
  observed,
  timeUntil,
  Calls,
  CallGroup: Group,
  Certificates,
  ServiceStation,
  inGroups,
  partIn,
  withParts,
};
