/** The page's side of the connection to Explore's worker. */
import type { Answer, Question } from "../messages.ts";
import { newWorker } from "./place.ts";

type Told = (answer: Answer) => void;

/**
 * Starts a worker, and returns a function that sends it requests.
 *
 * @param onReply called with each reply. A failure to load is reported as a `wrong` reply with id -1.
 */
export function startWorker(told: Told): (question: Question) => void {
  const worker = newWorker();
  worker.onmessage = ({ data }: MessageEvent<Answer>) => told(data);
  worker.onerror = (event) =>
    told({ is: "wrong", id: -1, message: event.message || "the worker failed to load" });
  return (question) => worker.postMessage(question);
}
