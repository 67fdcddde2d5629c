# The Gossip Glomers challenges, shortened and slowed to fit a grading platform's ten minutes on half a core.
# Left out: 3d and 3e, whose 25 nodes and latency limits need a quiet machine with several cores, and 5c, which has the same test as 5b.
challenges:
  1: { points: 1, time-limit: 5 }
  2: { points: 2, time-limit: 15, rate: 100 }
  3a: { points: 1, time-limit: 5 }
  3b: { points: 2, time-limit: 10 }
  3c: 3
  4: 3
  5a: { points: 1, time-limit: 5, rate: 100 }
  5b: { points: 3, time-limit: 10, rate: 100 }
  6a: { points: 1, time-limit: 5, rate: 100 }
  6b: { points: 1, time-limit: 15, rate: 100 }
  # The latency separates messages that were sent together, so that a read can see half a transaction.
  6c: { points: 2, time-limit: 15, rate: 100, latency: 5 }
