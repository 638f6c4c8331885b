// Workload W1, the hold model: N events are pending, and each event that fires schedules another at now + Exp(1).
//
// Reports events per second, excluding the initial fill, and the mean increment, which must be 1. The mean is
// derived from the final time, so it is correct only if the queue fires the events in time order.
#include "bench.hpp"

template <class Queue>
void run(const bench::Arguments& given) {
  Queue queue;
  bench::Random random(given.seed);
  for (std::size_t i = 0; i < given.size; i++) queue.push(random.exponential(), static_cast<std::uint32_t>(i));
  double now = 0;
  const bench::Stopwatch watch;
  for (std::size_t fired = 0; fired < given.operations; fired++) {
    const auto event = queue.pop();
    now = event.time;
    queue.push(now + random.exponential(), event.payload);
  }
  const double seconds = watch.seconds();
  const double mean = static_cast<double>(given.size) * now / static_cast<double>(given.operations);
  bench::report("hold", Queue::name, given.operations, seconds, mean);
}

int main(int count, char** words) {
  const auto given = bench::read(count, words, "PENDING");
  if (given.queue == "four-ary") run<bench::FourAryQueue<std::uint32_t>>(given);
  else run<bench::StandardQueue<std::uint32_t>>(given);
}
