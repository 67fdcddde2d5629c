/** The lab that holds a design to one row of `fault-table.ts`. */
import { type Design, FAULTS, type Fault } from './fault-table.ts'

const LONG_TIMEOUT = '3s'
/** A p99 needs 100 requests. */
const CALM_REQUESTS = 120
const FAULTY_REQUESTS = 240

export function timeoutsOf({ shortTimeout = '100ms' }: Design): string[] {
  return [shortTimeout, LONG_TIMEOUT]
}

/** The calm p99 is measured in the same lab, after the clients' first requests. The factor of two allows for one node fewer. */
export function availabilityLab(design: Design, fault: Fault, timeout: string): string {
  const { settings, victim, load = '', rate = 60, detection = '4s' } = design
  const commands = [
    'expect healthy',
    ...victim.split('\n'),
    `load start clients=4 rate=${rate}/s timeout=${timeout} ${load}`,
    'wait 1s',
    'mark',
    `wait ${CALM_REQUESTS / rate}s`,
    'let calm = latency(p99)',
    FAULTS[fault],
    `wait ${detection}`,
    'mark',
    `wait ${FAULTY_REQUESTS / rate}s`,
    'load stop',
    'expect unsent-ops = 0',
    'expect unserved-ops = 0',
    'let faulty = latency(p99)',
    'expect ratio($faulty, $calm) < 2',
  ]
  const front = Object.entries({ ...settings, seed: 1, checks: 'none' }).map(([name, value]) => `${name}: ${value}`)
  return ['---', ...front, '---', `# ${fault}`, '```lab', ...commands.map((command) => `> ${command}`), '```', ''].join('\n')
}
