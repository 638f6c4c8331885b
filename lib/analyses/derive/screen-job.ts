/** Screens a large cluster on a worker, so that this thread can report progress and handle signals meanwhile. */
import { withScaledDurations } from "../../derive/trace/hidden-work.ts";
import { type Job, type PlainSubject, plainSubject } from "../../derive/trace/jobs.ts";
import { type Screened, screen } from "../../derive/trace/screening.ts";
import type { Subject } from "../../derive/trace/subject.ts";

/** Up to this many nodes, screening takes less time than starting a worker. */
const MAX_NODES_ON_THIS_THREAD = 32;

type PlainScreened = Omit<Screened, "subject"> & { readonly subject: PlainSubject };

export const SCREEN_JOB: Job<[], PlainScreened> = {
  name: "screen",
  run({ subject }) {
    const screened = screen(subject);
    return { ...screened, subject: plainSubject(screened.subject) };
  },
};

/** Returns the same as `screen`. */
export async function screenedOf(subject: Subject): Promise<Screened> {
  const { backend, system, workload, given, spent } = subject;
  if (backend === undefined || subject.at.shape.nodes <= MAX_NODES_ON_THIS_THREAD) return screen(subject);
  const { value, events } = await backend.run({
    name: SCREEN_JOB.name,
    subject: plainSubject(subject),
    given: [],
  });
  spent.events += events;
  const { subject: found, ...screened } = value as PlainScreened;
  const handler = found.handler && withScaledDurations(found.handler);
  // The descriptions stay the user's own objects, which know their origin.
  return { ...screened, subject: { ...subject, ...found, system, workload, given, handler } };
}
