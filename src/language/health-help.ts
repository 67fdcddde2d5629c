/** The page of `help health`: the rules of docs/guides/expect.md#health, in short words. */

export const HEALTH_TOPIC = 'health'

export const HEALTH_HELP: readonly string[] = [
  'health: a cluster is healthy, degraded or unhealthy. Type "status" to see why',
  '  healthy    nothing has failed',
  '  degraded   something has failed, but the store still serves',
  '  unhealthy  the store does not serve',
  'three rules hold in every mode:',
  '  1. While the lab knows of a failed node, link or disk, it never says healthy.',
  '  2. Clients count more than the probe. If their requests keep failing, the',
  '     cluster is not healthy. If none of their writes can work, it is unhealthy.',
  '  3. The reason says only what was seen. It says "writes should fail" until',
  '     an operation has failed.',
  'the probe is the lab\'s own client; see "help probe"',
]
