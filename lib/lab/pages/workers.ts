/** Loads systems on demand, and connects the page to Explore's workers. */
import { refuseUnknown } from "../../core/errors.ts";
import type { ListedSystem } from "../explore/knobs.ts";
import { addSystem } from "../explore/page-catalog.ts";
import {
  type Answer,
  type LoadedPart,
  PART_CALLBACK,
  type Question,
  SYSTEM_LIST,
  TOOLS,
} from "../messages.ts";
import { element, reasonOf } from "./dom.ts";
import { isPublished, newWorker } from "./hosting.ts";

const parts = new Map<string, LoadedPart>();
Object.assign(globalThis, { [PART_CALLBACK]: (name: string, part: LoadedPart) => parts.set(name, part) });
/** The systems that this page has loaded. Every worker gets all of them. */
const loaded = new Set<string>();

/** Loads a part through a script element, which also works from a `file:` URL. */
async function loadPart(name: string): Promise<LoadedPart> {
  const src = `systems/${encodeURIComponent(name)}.js`;
  if (!parts.has(name))
    await new Promise((done) =>
      document.head.append(element("script", { src, on: { load: done, error: done } })),
    );
  const part = parts.get(name);
  if (part === undefined) throw new Error(`${src} could not be loaded`);
  return part;
}

/**
 * Loads the given systems. Returns the list of all systems.
 *
 * @throws UsageError if a system is unknown
 */
export async function loadSystems(ids: readonly string[]): Promise<readonly ListedSystem[]> {
  const { list = [] } = await loadPart(SYSTEM_LIST);
  refuseUnknown(
    "address",
    "system",
    ids,
    list.map(({ id }) => id),
  );
  for (const { system } of await Promise.all(ids.map(loadPart))) {
    if (system === undefined) continue;
    addSystem(system);
    loaded.add(system.id);
  }
  return list;
}

async function workerWith(names: readonly string[]): Promise<Worker> {
  if (!isPublished) return new Worker(`/worker.js?${names.map((name) => `part=${name}`).join("&")}`);
  const all = await Promise.all(names.map(loadPart));
  return newWorker([...new Set(all.flatMap(({ code }) => code))]);
}

/**
 * Starts a worker with the loaded systems, and returns a function that sends requests to the worker.
 *
 * @param onReply called with each reply. If the worker fails to load, this callback receives a reply with
 *   `is: "wrong"` and id -1.
 * @param tools whether the worker also handles the requests of `lab/explore/tools.ts`
 */
export function startWorker(
  onReply: (answer: Answer) => void,
  { tools = false } = {},
): (request: Question) => void {
  const fail = (message: string): undefined => void onReply({ is: "wrong", id: -1, message });
  const started = workerWith([...loaded, ...(tools ? [TOOLS] : [])]).then(
    (worker) => {
      worker.onmessage = ({ data }: MessageEvent<Answer>) => onReply(data);
      worker.onerror = (event) => fail(event.message || "the worker failed to load");
      return worker;
    },
    (error) => fail(reasonOf(error)),
  );
  return (request) => void started.then((worker) => worker?.postMessage(request));
}
