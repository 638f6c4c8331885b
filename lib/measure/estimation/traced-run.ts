/** Repeats a run of processes with the places of its waits in the user's code. */
import { Memo } from "../../core/collections/memo.ts";
import { silently } from "../../core/silently.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { filesOfCode, siteIn } from "../../protocols/handler-error.ts";
import { ownProtocol } from "../../protocols/registry.ts";
import type { Site, TraceOptions, Tracer } from "../../simulation/processes/tracer.ts";
import { type RunResult, type SimulateOptions, simulateWith } from "../../simulation/timed/run.ts";
import { protocolOf } from "./protocol-run.ts";
import type { StudyTask } from "./task.ts";

export type TracedTask = Pick<StudyTask, "system" | "workload" | "code">;

/** Number of frames that reach from a wait to its process, through several helpers. */
const FRAMES = 24;
/** Number of events up to which a run is repeated only to improve a warning. */
const MAX_REPEATED = 3e5;

/** Takes longer stacks. Those of copied code stay unmapped, because Node keeps only the source map of the latest copy. */
function withStacks<Value>({ code }: TracedTask, call: () => Value): Value {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = FRAMES;
  if (code !== undefined) Error.prepareStackTrace = (error, frames) => [error, ...frames].join("\n    at ");
  try {
    return call();
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
}

/** Returns the tracer, which is absent for a protocol, and the run or its error. */
export function tracedRun(
  task: TracedTask,
  options: SimulateOptions,
  trace: TraceOptions = {},
): { tracer?: Tracer | null | undefined; run?: RunResult; error?: unknown } {
  const { system, workload, code } = task;
  const protocol = protocolOf(task);
  const files = code === undefined ? [ownProtocol(system.protocol)?.place?.file ?? "?"] : filesOfCode(code);
  const sites = new Memo<Site>(1000);
  const found = {} as ReturnType<typeof tracedRun>;
  const locate = (error: Error): Site =>
    withStacks(task, () => sites.get(String(error.stack), () => siteIn(protocol, error, files)));
  const prepare: Parameters<typeof simulateWith>[0] = (engine) => {
    engine.watchProcesses?.({ ...trace, locate });
    found.tracer = engine.world?.scheduler.tracer;
  };
  try {
    const simulate = (): RunResult =>
      simulateWith(prepare, protocol, system, hasClients(workload) ? workload : null, {
        ...options,
        history: "off",
      });
    found.run = withStacks(task, () => silently(simulate));
  } catch (error) {
    found.error = error;
  }
  return found;
}

/** Returns what a run found about slots that are held, with the names of their holders and the lines that took them. */
export function withLines(
  task: TracedTask,
  options: SimulateOptions,
  first: RunResult,
): Pick<RunResult, "stuck" | "findings"> {
  if (!(first.stuck ?? first.findings?.["leaked-slot"]) || first.events > MAX_REPEATED) return {};
  const { stuck, findings } = tracedRun(task, options).run ?? {};
  return { ...(stuck && { stuck }), ...(findings && { findings }) };
}
