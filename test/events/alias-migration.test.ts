import { expect, it } from 'vitest'
import type { ReplicaValues } from '../../src/events/event-types.ts'
import { withActorAliases } from '../../src/events/stored/alias-migration.ts'

const copiesWith = (versions: unknown) => ({ key: 'k', readsFrom: 'several', held: [], versions }) as ReplicaValues

it("finds the alias in an earlier release's dot, or else in its clock", () => {
  const n1 = [
    { dot: '(n1,1)', clock: '[(n1,1)]' },
    { dot: '(n3.2,1)', clock: '[(n2.2,1),(n3.2,1)]' },
    { dot: '(n1,2)', clock: '[(n1,2),(n4.1.1,1)]' },
  ]
  const aliases = withActorAliases(copiesWith({ n1 })).versions?.n1?.map(({ alias }) => alias)
  expect(aliases).toEqual([undefined, { actor: 'n3.2', node: 'n3' }, { actor: 'n4.1.1', node: 'n4' }])
})

it.each([undefined, null, { n1: 7 }, { n1: [null] }])('leaves the versions %j as they are', (versions) => {
  expect(withActorAliases(copiesWith(versions))).toEqual(copiesWith(versions))
})
