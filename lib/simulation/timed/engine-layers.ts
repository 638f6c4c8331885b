import type { SystemSpec } from "../../core/spec/system.ts";
import { withProcesses } from "../processes/engine.ts";
import { type AnyProtocol, replyQuorumOf } from "../protocol.ts";
import { withReplyQuorum } from "./clients/reply-quorum.ts";
import { withSerialUse } from "./clients/serial-engine.ts";
import { queuesCommands } from "./command-queue.ts";
import { TimedEngine } from "./engine.ts";
import { withCommandQueues } from "./engine-execution.ts";
import { withLongTimers } from "./engine-long-timers.ts";
import { withRemoteClients } from "./engine-remote-clients.ts";
import { FaultEngine } from "./faults/fault-engine.ts";

/** Returns the engine with the layers that a system needs. */
export function engineFor(
  protocol: AnyProtocol,
  system: SystemSpec,
  faulty: boolean,
): typeof FaultEngine | typeof TimedEngine {
  const Plain = faulty ? FaultEngine : TimedEngine;
  if (protocol.processes !== undefined) return withProcesses(Plain as typeof TimedEngine);
  const Base = protocol.isSerial ? withSerialUse(Plain) : Plain;
  const WithClients = protocol.clientMessages ? withRemoteClients(Base) : Base;
  const Collecting = replyQuorumOf(protocol, system) > 1 ? withReplyQuorum(WithClients) : WithClients;
  const Queueing = queuesCommands(system) ? withCommandQueues(Collecting) : Collecting;
  return protocol.isUserDefined ? withLongTimers(Queueing) : Queueing;
}
