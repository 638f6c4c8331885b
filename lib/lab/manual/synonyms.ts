/** Words that readers use for the same thing, one group in each line. The search tries the others of a word's group. */
export const SYNONYMS: readonly (readonly string[])[] = `
  chart plot graph figure diagram draw
  line curve series
  logarithmic log
  formula equation
  fit estimate calibrate tune
  constant coefficient
  parameter setting option knob
  sweep vary
  sensitivity effect influence impact
  simulation study experiment
  result numbers data
  node server machine replica computer host
  region site datacenter zone
  place placement locate
  crash kill die fail
  fault failure outage
  recover restart reboot
  partition split isolate disconnect
  loss drop lose
  latency delay
  throughput capacity
  bottleneck saturate limit
  workload traffic load
  skew popular hot zipf
  slo sla target objective p99
  size provision
  cost price bill
  cloud aws azure gcp
  sooner faster quicker speed accelerate
  slow straggler
  resume continue
  interrupt abort crash
  reproduce repeat
  precision accuracy interval
  publish website site share
  export save download
  load import read open reopen
  csv excel spreadsheet
  latex overleaf tex
  cite citation bibtex
  change modify edit customize
  differ disagree mismatch deviate
  bug debug wrong
  stuck hang deadlock stall
  hide remove omit
  terminal shell cli command
`
  .trim()
  .split("\n")
  .map((line) => line.trim().split(" "));
