/** The page's WebSocket connection to its notebook's kernel. */

import type { NotebookEvent } from "../messages.ts";
import { NoReply, ServerError } from "./dom.ts";
import { followRename, urlOf } from "./notebook-path.ts";

interface PendingRequest {
  readonly resolve: (answer: never) => void;
  readonly reject: (error: Error) => void;
}

/** The delay between reconnection attempts, in milliseconds. */
const RECONNECT_DELAY_MS = 2000;

export class Connection {
  readonly #route: string;
  readonly #onEvent: (event: NotebookEvent) => void;
  readonly #onDisconnect: () => void;
  /** The server's time of the newest outputs that the page has. */
  #since = 0;
  #page: string | undefined;
  #inputs: () => readonly string[] = () => [];
  readonly #waiting = new Map<number, PendingRequest>();
  /** Requests queued while the socket is not open. */
  #unsent: string[] = [];
  #socket: WebSocket | undefined;
  #next = 0;

  /**
   * @param route `/api/live` for the kernel that editors share, or `/api/live-app` for one that ends with the connection
   * @param onDisconnect called when the connection closes or cannot be opened
   */
  constructor(
    route: "/api/live" | "/api/live-app",
    onEvent: (event: NotebookEvent) => void,
    onDisconnect: () => void,
  ) {
    this.#route = route;
    this.#onEvent = onEvent;
    this.#onDisconnect = onDisconnect;
  }

  /**
   * Connects, or fetches the kernel's state again if the page has replaced its cells.
   *
   * @param since the server's time at which the cells were read
   * @param page the id of an editor, whose recovery copy is not offered to others while it is connected
   * @param inputs returns the files behind the page's outputs, which a restarted server must watch again
   */
  follow(since: number, page?: string, inputs = this.#inputs): void {
    this.#page = page;
    this.#inputs = inputs;
    this.#since = since;
    if (this.#socket === undefined) this.#open();
    else if (this.#socket.readyState === WebSocket.OPEN) this.#catchUp();
  }

  #catchUp(): void {
    const known = { since: this.#since, page: this.#page, inputs: this.#inputs() };
    this.request<NotebookEvent[]>({ ask: "catchUp", ...known }).then(
      (events) => {
        for (const event of events) this.#handleMessage(event);
      },
      // The next connection tries again.
      () => {},
    );
  }

  /** Connects, which also starts the kernel. Reconnects automatically whenever the socket closes. */
  #open(): void {
    const socket = new WebSocket(`ws://${location.host}${urlOf(this.#route)}`);
    this.#socket = socket;
    socket.onopen = () => {
      this.#catchUp();
      for (const text of this.#unsent.splice(0)) socket.send(text);
    };
    socket.onmessage = ({ data }: MessageEvent<string>) => this.#handleMessage(JSON.parse(data) as object);
    socket.onclose = () => {
      this.#onDisconnect();
      this.#unsent = [];
      for (const { reject } of this.#waiting.values()) reject(new NoReply());
      this.#waiting.clear();
      setTimeout(() => this.#open(), RECONNECT_DELAY_MS);
    };
  }

  #handleMessage(message: object): void {
    if (!("id" in message)) {
      const event = message as NotebookEvent;
      if ("renamed" in event) followRename(event.renamed);
      if ("at" in event) this.#since = Math.max(this.#since, event.at);
      this.#onEvent(event);
      return;
    }
    const { id, answer, error } = message as { id: number; answer?: never; error?: string };
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (error === undefined) waiting?.resolve(answer as never);
    else waiting?.reject(new ServerError(500, error));
  }

  request<Reply>(payload: object): Promise<Reply> {
    const id = this.#next++;
    const text = JSON.stringify({ ...payload, id });
    return new Promise<Reply>((resolve, reject) => {
      this.#waiting.set(id, { resolve: resolve as (answer: never) => void, reject });
      if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(text);
      else this.#unsent.push(text);
    });
  }
}
