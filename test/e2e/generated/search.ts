/** Makes a lab from each seed, checks the properties, and shrinks a lab that violates one. */
import * as fc from 'fast-check'
import { type LabPlan, labPlans } from './arbitraries.ts'
import { writeLab } from './lab-text.ts'
import { type ModeName, PROFILES } from './mode-profiles.ts'
import { becomesFalse, type Violation, violationsOf } from './properties.ts'
import { type LabRun, runLabs } from './run-labs.ts'

export interface Finding {
  readonly seed: number
  readonly timing: number
  readonly violations: readonly Violation[]
  readonly labText: string
}

export const MODES = Object.keys(PROFILES) as ModeName[]

/** Consecutive seeds take turns through the modes, and through each mode's sizes. */
function plansOf(seed: number, family = labPlans): fc.Arbitrary<LabPlan> {
  const mode = MODES[seed % MODES.length] as ModeName
  const { sizes } = PROFILES[mode]
  return family(mode, sizes[seed % sizes.length] as number)
}

/** With equal parameters, `fc.sample` and `fc.assert` begin with the same plan. */
const parametersOf = (seed: number) => ({ seed, numRuns: 1, plugins: [fc.unbiased()] })

/** Runs the labs of all the seeds in one command. */
export async function findingsOf(seeds: readonly number[], timing = 1, family = labPlans): Promise<Finding[]> {
  const plans = await Promise.all(seeds.map((seed) => fc.sample(plansOf(seed, family), parametersOf(seed))))
  const labs = plans.flat().map((plan, index) => writeLab(`seed-${seeds[index]}`, plan))
  const runs = await runLabs(labs, timing)
  const all: Finding[] = []
  for (const [index, run] of runs.entries())
    all.push({ seed: seeds[index] as number, timing, violations: await withoutDrift(run, timing), labText: run.lab.text })
  return all.filter(({ violations }) => violations.length > 0)
}

/** Long enough for a rare event, such as a fork of Bitcoin's chain, to occur almost surely if it occurs at all without a fault. */
const CONTROL_PAUSE = 'wait 2m'

/**
 * Some subjects change without any fault, as when a load causes a snapshot or two miners race, so no watch could be long enough for them.
 * An early claim counts only if it stays true in a control run that has a pause in place of the change.
 */
async function withoutDrift(run: LabRun, timing: number): Promise<Violation[]> {
  const violations = violationsOf(run)
  const { name, plan } = run.lab
  const isEarly = ({ property }: Violation): boolean => property === 'earlyClaim'
  if (plan.earlyClaim === null || !violations.some(isEarly)) return violations
  const control = await runLabs([writeLab(name, { ...plan, earlyClaim: { ...plan.earlyClaim, change: CONTROL_PAUSE } })], timing)
  return control.some(becomesFalse) ? violations.filter((violation) => !isEarly(violation)) : violations
}

/** Returns the smallest lab found within the time that violates the same property. */
export async function shrink(finding: Finding, limitMs: number): Promise<Finding> {
  const { seed, timing } = finding
  const wanted = finding.violations[0]?.property
  const endMs = Date.now() + limitMs
  let smallest = finding
  const holds = fc.property(plansOf(seed), async (plan) => {
    if (Date.now() > endMs) return true
    const lab = writeLab(`seed-${seed}`, plan)
    const violations = (await runLabs([lab], timing)).flatMap(violationsOf).filter(({ property }) => property === wanted)
    if (violations.length > 0) smallest = { seed, timing, violations, labText: lab.text }
    return violations.length === 0
  })
  // The default plugin would throw for the violation that is being shrunk.
  await fc.assert(holds, { ...parametersOf(seed), noDefaultPlugins: true })
  return smallest
}

export function describeFinding({ seed, timing, violations, labText }: Finding): string {
  const lines = violations.flatMap(({ property, details }) => details.map((detail) => `${property}: ${detail}`))
  const advice = `Save it as a file, and use "run FILE --simulated --timing ${timing}".`
  return `The lab of seed ${seed} violates a property. ${advice}\n${lines.join('\n')}\n\n${labText}`
}
