/** Prices for cost estimates, in US dollars. */

/** Prices of machines, traffic, and requests, in US dollars. */
export interface PriceSpec {
  /** Price of one machine for one hour. */
  readonly machineHour: number;
  /** Price of one machine for one hour, for the roles whose machines differ from the others. */
  readonly roleHour?: Readonly<Record<string, number>>;
  /** Price per byte sent, indexed by source and destination site. If absent, traffic is free. */
  readonly perByte?: readonly (readonly number[])[];
  /** Traffic prices as quoted, such as `$0.01 per GiB`. Used only for display. */
  readonly trafficRates?: readonly string[];
  /** Price per client request. If absent, requests are free. */
  readonly request?: number;
}

/** Hours per month in cloud billing: 365 · 24 / 12. */
export const HOURS_A_MONTH = 730;
