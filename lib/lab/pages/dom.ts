/** Helpers for creating DOM elements and calling the server. */

type Child = Node | string | null;
type Events = { readonly [K in keyof HTMLElementEventMap]?: (event: HTMLElementEventMap[K]) => void };

/** An element's attributes, plus event listeners under `on`. */
export interface Attributes {
  readonly [attribute: string]: string | boolean | Events | undefined;
  readonly on?: Events;
}

/** Creates an element. An attribute is omitted if `false`, and set without a value if `true`. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  given: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Tag] {
  const made = document.createElement(tag);
  const { on = {}, ...attributes } = given;
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || value === false) continue;
    made.setAttribute(name, value === true ? "" : String(value));
  }
  for (const [name, listener] of Object.entries(on))
    made.addEventListener(name, listener as unknown as EventListener);
  made.append(...children.filter((child): child is Node | string => child !== null));
  return made;
}

/** Creates a button whose action a double click must not repeat. */
export const actionButton = (text: string, act: () => unknown, kind?: string): HTMLButtonElement =>
  element(
    "button",
    { type: "button", class: kind, on: { click: ({ detail }) => detail < 2 && act() } },
    text,
  );

/**
 * Makes an element focusable while its content overflows horizontally, so that it can be scrolled by
 * keyboard.
 */
export function keyboardScrollable(container: HTMLElement): HTMLElement {
  new ResizeObserver(() => {
    if (container.scrollWidth > container.clientWidth) container.tabIndex = 0;
    else container.removeAttribute("tabindex");
  }).observe(container);
  return container;
}

/**
 * Inserts an SVG into a container.
 *
 * @param label the description for screen readers
 */
export function showDrawing(container: HTMLElement, svg: string, label: string): void {
  container.innerHTML = svg;
  container.querySelector("svg")?.setAttribute("aria-label", label);
}

/**
 * Sends a JSON request to the server and returns the reply.
 *
 * @throws ServerError if the server rejects the request
 * @throws Error if the server is unreachable
 */
export async function fetchJson<Reply>(method: string, address: string, body?: unknown): Promise<Reply> {
  let reply: Response;
  try {
    reply = await fetch(address, { method, ...(body === undefined ? {} : { body: JSON.stringify(body) }) });
  } catch {
    throw new NoReply();
  }
  const value = (await reply.json()) as Reply & { readonly error?: string };
  if (!reply.ok) throw new ServerError(reply.status, value.error ?? reply.statusText);
  return value;
}

/** Thrown if the server cannot be reached. */
export class NoReply extends Error {
  constructor() {
    super("the workbench is not responding; restart it with npx protolab lab");
  }
}

/** Whether an error ends once the page is connected again. A restarted server denies access until the user has logged in. */
export const isOutage = (error: unknown): boolean =>
  error instanceof NoReply || (error instanceof ServerError && error.status === 401);

/** An error reply from the server, with its HTTP status. */
export class ServerError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Applies a DOM change, and then scrolls so that `anchor`, if visible, keeps its position on the screen. */
export function withScrollAnchor(anchor: Element | null, change: () => void): void {
  const before = anchor?.getBoundingClientRect();
  change();
  if (anchor === null || before === undefined || before.bottom < 0 || before.top > innerHeight) return;
  scrollBy({ top: anchor.getBoundingClientRect().top - before.top, behavior: "instant" });
}

/** Returns the width for a chart in the given container, in pixels. */
export const widthOf = (container: HTMLElement): number =>
  Math.max(320, Math.min(860, container.clientWidth || 860));
