/** Gives a workbench its assets, so that no page waits for those of another. */
import { type Pages, readyPages } from "./pages.ts";

/** Milliseconds without a request, after which the remaining assets are built. */
const QUIET_MS = 2000;

/** The part of `PageBuilder` that this module uses. */
export interface Builder {
  only(name: string): Promise<Pages>;
  keepAll(): Promise<Pages>;
}

const loadBuilder = async (): Promise<Builder> => new (await import("./build-pages.ts")).PageBuilder();

/**
 * Returns a function that builds the requested asset, unless all are cached. Once the first page has its assets,
 * the others are built in the background.
 *
 * @param onError receives a failure in the background
 */
export function pagesOnDemand(
  onError: (error: Error) => void,
  ready: Pages | null = readyPages(),
  load: () => Promise<Builder> = loadBuilder,
): (name: string) => Promise<Pages> {
  if (ready !== null) return async () => ready;
  let builder: Promise<Builder> | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStarted = false;
  const buildRest = (from: Builder): void => {
    isStarted = true;
    from.keepAll().catch(onError);
  };
  return async (name) => {
    clearTimeout(timer);
    builder ??= load();
    const from = await builder;
    const pages = await from.only(name);
    clearTimeout(timer);
    if (!isStarted) timer = setTimeout(buildRest, QUIET_MS, from).unref();
    return pages;
  };
}
