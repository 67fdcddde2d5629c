/** The trial of primary mode. Under `replication=sync` with its rules it behaves as one copy of each key; all else loses by design. */
import { seeded } from '../machine/random.ts'
import { SECOND } from '../machine/time.ts'
import { monitorIds } from '../modes/primary/monitor-ids.ts'
import { drawAtomicTrial } from './atomic-trial.ts'
import * as scripts from './primary-faults.ts'
import { PrimaryMonitor } from './primary-invariants.ts'
import { defaultSettings, drawFaults, HELPER_FAULTS } from './scenario.ts'
import type { ScriptedFault } from './scripted-fault.ts'
import type { DrawTrial } from './trial.ts'

const draw = drawAtomicTrial(({ nodes, settings }) => new PrimaryMonitor(nodes, monitorIds(settings)), {
  copiesAreWhole: true,
  servesAsPredicted: false,
})

/** Live settings that servers may disagree on without any loss of safety. */
const ODD_LIVE = { 'keep-tail': ['1', '3', '5000'], ping: ['20ms', '50ms'] }
/** A failover takes seconds, so a seed with too few answers gets longer than in other modes. */
const MAX_CHAOS_US = 20 * SECOND
/** The share of seeds that have a given scripted fault. */
const SCRIPT_SHARE = 0.35
/** The share of seeds that have only scripted faults. Elsewhere a random crash often ends a script before its decisive moment. */
const SCRIPTED_ONLY_SHARE = 0.3

export const drawPrimaryTrial: DrawTrial = (mode, seed, changes) => {
  const random = seeded(`${seed}/primary`)
  const preset = random.pick(['default', 'fast', 'fast'])
  const hasLease = random.chance(0.6)
  const settings = {
    ...defaultSettings(mode),
    ...mode.presets[preset],
    ...(!hasLease && { lease: 'off' }),
    'keep-tail': random.pick(['1', '3', '20', '5000']),
    sessions: random.pick(['4096', '4096', '16']),
    controller: random.pick(['one', 'one', 'raft']),
  }
  const more = [...HELPER_FAULTS, 'promote'].map((name) => [name, random.chance(0.6) ? random.between(1, 4) : 0] as const)
  const isScriptedOnly = random.chance(SCRIPTED_ONLY_SHARE)
  const faults: Record<string, number> = isScriptedOnly ? { settings: 1 } : { ...drawFaults(random), ...Object.fromEntries(more) }
  // Stray clients open sessions of their own, which would evict those of the others where few are kept.
  const hasRoom = settings.sessions === '4096'
  const plays = [
    scripts.leaseShortened,
    scripts.manualFailover,
    scripts.primaryLosesTail,
    scripts.backupFallsBehind,
    ...(hasRoom ? [scripts.deposedPrimaryIsAsked] : []),
  ].filter(() => random.chance(isScriptedOnly ? 2 * SCRIPT_SHARE : SCRIPT_SHARE))
  if (settings.controller === 'raft' && random.chance(2 * SCRIPT_SHARE)) plays.push(scripts.monitorSplitsOff)
  // Not both: a single wipe while three monitors are starting afresh could leave them without a majority for good.
  if (hasRoom && random.chance(0.5)) plays.push(scripts.monitorWipedAfterFailover)
  else if (!isScriptedOnly) faults['helper-wipe'] = random.pick([0, 1, 2])
  // A lease is right while clocks differ by a tenth; these differ by more.
  if (hasLease || plays.includes(scripts.leaseShortened)) faults.clock = 0
  const trial = draw(mode, seed, {
    faults,
    settings,
    preset: `${preset}${hasLease ? '' : ', no lease'}${settings.controller === 'raft' ? ', three monitors' : ''}`,
    oddLive: ODD_LIVE,
    mostChaosUs: MAX_CHAOS_US,
    ...changes,
  })
  const given = trial.scenario.settings
  const aimedFaults: ScriptedFault[] = plays.map((play) => ({ weight: random.between(4, 10), play: (script) => play(script, given) }))
  if (random.chance(SCRIPT_SHARE)) aimedFaults.push(scripts.successorVanishes(given))
  // A caller that names the faults wants no others.
  return changes.faults === undefined ? Object.assign(trial, { aimedFaults }) : trial
}
