/** The page's side of the connection to Explore's worker. */
import type { Answer, Question } from "../messages.ts";
import { newWorker } from "./hosting.ts";

type ReplyHandler = (answer: Answer) => void;

/**
 * Starts a worker, and returns a function that sends requests to the worker.
 *
 * @param onReply called with each reply. If the worker fails to load, this callback receives a reply with
 *   `is: "wrong"` and id -1.
 */
export function startWorker(onReply: ReplyHandler): (request: Question) => void {
  const worker = newWorker();
  worker.onmessage = ({ data }: MessageEvent<Answer>) => onReply(data);
  worker.onerror = (event) =>
    onReply({ is: "wrong", id: -1, message: event.message || "the worker failed to load" });
  return (request) => worker.postMessage(request);
}
