/**
 * The id that names a page's recovery copy and its runs. A page holds a Web Lock on its id, so that the browser's
 * other tabs know that it is open, even while the server is down.
 */

const STORAGE_KEY = "page";
/** The time that a closing page gets to release its id, in milliseconds. */
const RELEASE_TIMEOUT_MS = 2000;

/** Returns the ids of this browser's open pages. */
export async function openPages(): Promise<Set<string | undefined>> {
  const { held = [] } = await navigator.locks.query();
  return new Set(held.map(({ name }) => name));
}

/** The function that releases an id, or undefined if another page has the id. */
type Grant = (() => void) | undefined;

function request(id: string, options: LockOptions): Promise<Grant> {
  return new Promise((resolve) => {
    const hold = (held: Lock | null): Promise<void> | void =>
      held === null ? resolve(undefined) : new Promise<void>((release) => resolve(release));
    navigator.locks.request(id, options, hold).catch(() => resolve(undefined));
  });
}

async function lock(id: string): Promise<Grant> {
  const awaited = await request(id, { signal: AbortSignal.timeout(RELEASE_TIMEOUT_MS) });
  // On a busy machine, the time can run out although the id is free.
  return awaited ?? request(id, { ifAvailable: true });
}

export class PageId {
  value: string = crypto.randomUUID();
  #release: Grant;

  constructor() {
    // A reloaded tab must not depend on how soon the browser disposes of its former page.
    addEventListener("pagehide", ({ persisted }) => {
      if (!persisted) this.#release?.();
    });
  }

  /** Takes the id that this tab had before a reload, or a new one. A duplicated tab must not share the id. */
  async start(): Promise<void> {
    const [arrival] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
    const former = arrival?.type === "reload" ? sessionStorage.getItem(STORAGE_KEY) : null;
    if (former === null || !(await this.take(former))) await this.take(this.value);
  }

  /** Switches to an id. Returns false if another page has it. */
  async take(id: string): Promise<boolean> {
    const release = await lock(id);
    if (release === undefined) return false;
    this.#release?.();
    this.value = id;
    this.#release = release;
    sessionStorage.setItem(STORAGE_KEY, id);
    return true;
  }
}
