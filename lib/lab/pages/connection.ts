/** The page's WebSocket connection to its notebook's kernel. */
import type { NotebookEvent } from "../messages.ts";
import { ServerError } from "./dom.ts";

interface Waiting {
  readonly resolve: (answer: never) => void;
  readonly reject: (error: Error) => void;
}

/** The delay between reconnection attempts, in milliseconds. */
const AGAIN = 2000;

export class Connection {
  readonly #address: string;
  readonly #told: (event: NotebookEvent) => void;
  readonly #lost: () => void;
  readonly #waiting = new Map<number, Waiting>();
  /** Requests queued while the socket is not open. */
  #unsent: string[] = [];
  #socket: WebSocket | undefined;
  #next = 0;

  /** @param onDisconnect called when the connection closes or cannot be opened */
  constructor(path: string, told: (event: NotebookEvent) => void, lost: () => void) {
    this.#address = `ws://${location.host}/api/live?path=${encodeURIComponent(path)}`;
    this.#told = told;
    this.#lost = lost;
  }

  /** Connects, which also starts the kernel. Reconnects automatically whenever the socket closes. */
  open(): void {
    const socket = new WebSocket(this.#address);
    this.#socket = socket;
    socket.onopen = () => {
      for (const text of this.#unsent.splice(0)) socket.send(text);
    };
    socket.onmessage = ({ data }: MessageEvent<string>) => this.#take(JSON.parse(data) as object);
    socket.onclose = () => {
      this.#lost();
      this.#unsent = [];
      for (const { reject } of this.#waiting.values()) reject(new Error("the workbench is not responding"));
      this.#waiting.clear();
      setTimeout(() => this.open(), AGAIN);
    };
  }

  #take(message: object): void {
    if (!("id" in message)) {
      this.#told(message as NotebookEvent);
      return;
    }
    const { id, answer, error } = message as { id: number; answer?: never; error?: string };
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (error === undefined) waiting?.resolve(answer as never);
    else waiting?.reject(new ServerError(500, error));
  }

  ask<Answer>(question: object): Promise<Answer> {
    const id = this.#next++;
    const text = JSON.stringify({ ...question, id });
    return new Promise<Answer>((resolve, reject) => {
      this.#waiting.set(id, { resolve: resolve as (answer: never) => void, reject });
      if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(text);
      else this.#unsent.push(text);
    });
  }
}
