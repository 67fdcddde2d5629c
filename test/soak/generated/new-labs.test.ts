/** Checks the properties of `test/e2e/generated` on labs from new seeds. */
import { expect, test } from 'vitest'
import { claimPlans } from '../../e2e/generated/arbitraries.ts'
import { MAX_LABS_PER_COMMAND } from '../../e2e/generated/run-labs.ts'
import { describeFinding, findingsOf, shrink } from '../../e2e/generated/search.ts'
import { NEW_SEED } from '../new-seed.ts'

const LABS = Number(process.env.SPLITBRAIN_GENERATED_LABS || 200)
const SHRINK_MS = 180_000

const seeds = Array.from({ length: LABS }, (_, index) => NEW_SEED + index)
const batches = seeds
  .filter((_, index) => index % MAX_LABS_PER_COMMAND === 0)
  .map((first) => ({ first, batch: seeds.filter((seed) => seed >= first && seed < first + MAX_LABS_PER_COMMAND) }))

test.each(batches)('the labs from seed $first have every property', async ({ batch }) => {
  const [first, ...others] = await findingsOf(batch, batch[0])
  const findings = first === undefined ? [] : [await shrink(first, SHRINK_MS), ...others]
  expect(findings.length, findings.map(describeFinding).join('\n')).toBe(0)
})

test.each(batches)('the early claims from seed $first fail or warn if they are false later', async ({ batch }) => {
  const findings = await findingsOf(batch, batch[0], claimPlans)
  expect(findings.length, findings.map(describeFinding).join('\n')).toBe(0)
})
