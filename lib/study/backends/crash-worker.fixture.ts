/** A worker that crashes during a task, either once per marker file or always, as the point specifies. */
import { existsSync, writeFileSync } from "node:fs";
import { runTask as honest } from "../../measure/estimation/single-run.ts";
import type { StudyTask, TaskResult } from "../../measure/estimation/task.ts";

export function runTask(task: StudyTask): TaskResult {
  const { mark, crash } = JSON.parse(task.point) as { mark: string; crash: "once" | "always" };
  if (crash === "always" || !existsSync(mark)) {
    writeFileSync(mark, "");
    process.exit(3);
  }
  return honest(task);
}
