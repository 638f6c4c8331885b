/** What a system costs, in US dollars, as data. */

/** Prices of machines, traffic and requests. */
export interface PriceSpec {
  /** One machine, an hour. */
  readonly machineHour: number;
  /** A byte that leaves one place for another, by pair of places; absent: traffic is free. */
  readonly perByte?: readonly (readonly number[])[];
  /** The traffic prices as they were quoted, such as `$0.01 per GiB`. Used only to describe a bill. */
  readonly trafficRates?: readonly string[];
  /** One request of a client; absent: free. */
  readonly request?: number;
}

/** Hours of a month, as clouds count them: 365 days / 12. */
export const HOURS_A_MONTH = 730;
