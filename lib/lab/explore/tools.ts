/** Handles the requests to Explore's worker for sizing, retry storms, views of a single run, and notebook export. */

import type { Answer, Question } from "../messages.ts";
import { exploredNotebook } from "./explored-notebook.ts";
import { messagesAt } from "./message-diagram.ts";
import { motion } from "./motion.ts";
import { timeLine } from "./single-run.ts";
import { findSmallestSize } from "./sizing.ts";
import { sizingFigure } from "./sizing-figure.ts";
import { storm } from "./storm.ts";
import { type ExploreState, readState } from "./table.ts";

let sizing = new AbortController();

async function size(
  id: number,
  state: ExploreState,
  width: number,
  reply: (answer: Answer) => void,
): Promise<void> {
  sizing.abort();
  sizing = new AbortController();
  reply({ is: "sizeChart", id, svg: sizingFigure(state, null, width) });
  const { headline, reasons, answer } = await findSmallestSize(state, sizing.signal);
  reply({ is: "sized", id, headline, reasons });
  // The chart counts the machines that are up, so it cannot show a result that includes a spare.
  const [found] = state.need?.survives ? [] : Object.values(answer ?? {});
  if (found !== undefined) reply({ is: "sizeChart", id, svg: sizingFigure(state, Number(found), width) });
}

export async function handleTool(request: Question, reply: (answer: Answer) => void): Promise<void> {
  const { id } = request;
  if (request.ask === "notebook") {
    const { state, rates, crash, others } = request.study;
    const text = `${JSON.stringify(exploredNotebook(readState(state), rates, crash, others), null, 1)}\n`;
    reply({ is: "notebook", id, text });
  } else if (request.ask === "size") await size(id, readState(request.state), request.width, reply);
  else if (request.ask === "storm")
    reply({ is: "storm", id, storm: storm(readState(request.state), request.width) });
  else if (request.ask === "motion")
    reply({ is: "motion", id, motion: motion(readState(request.state), request.faults) });
  else if (request.ask === "timeLine")
    reply({ is: "timeLine", id, line: timeLine(readState(request.state), request.width) });
  else if (request.ask === "messages")
    reply({ is: "messages", id, svg: messagesAt(readState(request.state), request.rate, request.width) });
}
