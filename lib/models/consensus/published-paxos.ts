/**
 * Maximum throughput of a Multi-Paxos leader, as computed by the code for "Dissecting the Performance of
 * Strongly-Consistent Replication Protocols" (Ailijiang, Charapko, and Demirbas, SIGMOD 2019).
 *
 * The authors' model (acharapko/ppm, computeRmax) is R_max = n_p/(N(m_d + t_tx) + 2(m_s + t_tx)). In each
 * round, the leader receives N messages (the request and N − 1 votes) and serializes two (the broadcast and
 * the reply). The defaults are the parameters from that code.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts the rounds per second at which a Multi-Paxos leader saturates, using the model of Ailijiang et al.
 *
 * @example
 * models.paxosLeader({ nodes: 3, messageSize: 0, deserialise: us(100), serialise: us(50) }).maxThroughput; // => 2500
 */
export const paxosLeader = defineModel({
  id: "paxosLeader",
  title: "Maximum throughput of a Paxos leader (published model)",
  cites: ["Ailijiang, Charapko, Demirbas 2019", "acharapko/ppm, model_multipaxos.computeRmax"],
  assumes: [
    "the leader's processing pipelines are the only bottleneck",
    "each message costs its processing time plus its transmission time, with no overlap",
    "the broadcast is serialized and transmitted only once",
  ],
  inputs: {
    nodes: {
      tex: "N",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of nodes, including the leader",
    },
    pipelines: {
      tex: "n_p",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of parallel processing pipelines",
    },
    deserialise: {
      tex: "m_d",
      dimension: "time",
      above: 0,
      default: 25e-6,
      meaning: "time to deserialize a message",
    },
    serialise: {
      tex: "m_s",
      dimension: "time",
      min: 0,
      default: 1e-6,
      meaning: "time to serialize a message",
    },
    messageSize: { tex: "s", dimension: "size", min: 0, default: 100, meaning: "size of a message" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, default: 980e6, meaning: "network bandwidth" },
  },
  outputs: {
    transmission: { tex: "t_{tx}", dimension: "time", meaning: "transmission time of one message" },
    roundTime: {
      tex: "t_r",
      dimension: "time",
      meaning: "time that the leader spends on one consensus round",
    },
    maxThroughput: { tex: "R_{\\max}", dimension: "rate", meaning: "rounds per second at saturation" },
  },
  equations: [
    "transmission = messageSize * bitsPerByte / bandwidth",
    "roundTime = nodes * (deserialise + transmission) + 2 * (serialise + transmission)",
    "maxThroughput = pipelines / roundTime",
  ],
});
