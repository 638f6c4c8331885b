/**
 * ZooKeeper's create throughput by number of workers and servers, modeled as a closed loop at the leader.
 *
 * Each worker has one create outstanding. An uncontended create takes S + Z. S is the leader's service time,
 * which grows linearly with the number of followers, and Z is a fixed delay. The model has three unknowns,
 * which are fitted to three of the twelve published values: 1 and 20 workers on the smallest ensemble, and 20
 * workers on the largest. Exact mean-value analysis predicts the other nine values. The 15% tolerance was
 * chosen after seeing a first fit, so the comparison illustrates the trend but is not a test.
 */
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

const LATE_TOLERANCE_NOTE =
  "shape only: the 15% tolerance was chosen after seeing a first fit, so this verdict is descriptive and tests nothing";
const SATURATION_NOTE =
  "not explained: a single queue with a fixed delay saturates at about 4 workers, so ten workers should match twenty, but measured throughput rises by another quarter to a third from ten to twenty";

/** Finds, by bisection, the service time at which `clients` workers achieve the given throughput. */
function serviceFor(clients: number, throughput: number, thinkTime: (service: number) => number): number {
  let low = 0;
  let high = 1 / throughput;
  for (let i = 0; i < 100; i++) {
    const serviceTime = (low + high) / 2;
    const got = models.closedLoop({ clients, serviceTime, thinkTime: thinkTime(serviceTime) }).throughput;
    if (got > throughput) low = serviceTime;
    else high = serviceTime;
  }
  return high;
}

export const zookeeperCreate: Reproduction = {
  table: "zookeeper_create",
  tried:
    "shape only: mean-value analysis of one queue, fitted to 3 of the 12 values and predicting the other 9",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("shape (calibrate; the 15% were chosen after a first fit)");
    const measured = (workers: number, servers: number): number =>
      Number(cases.table.rows.find((row) => row.workers === workers)?.[`s${servers}`]);
    const alone = 1 / measured(1, 3);
    const least = serviceFor(20, measured(20, 3), (service) => alone - service);
    const thinkTime = alone - least;
    const most = serviceFor(20, measured(20, 9), () => thinkTime);
    for (const servers of [3, 5, 7, 9]) {
      const serviceTime = least + ((most - least) * (servers - 3)) / 6;
      for (const clients of [1, 10, 20]) {
        const { throughput } = models.closedLoop({ clients, serviceTime, thinkTime });
        const fit = (servers === 3 && clients !== 10) || (servers === 9 && clients === 20);
        const name = `${clients} workers, ${servers} servers`;
        const published = measured(clients, servers);
        const measure = "creates, mean-value analysis [1/s]";
        if (fit) cases.calibrated(name, measure, published, throughput, tolerance);
        else
          cases.formula(
            name,
            measure,
            published,
            throughput,
            tolerance,
            clients === 10 ? SATURATION_NOTE : LATE_TOLERANCE_NOTE,
          );
      }
    }
    return cases.list;
  },
};
