/** Runs the short labs of `examples/` that show a bug of a real server. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { ROOT } from '../../built-cli-runner.ts'
import { runExampleLab } from './example-folders.ts'

const LONG = { timeout: 600_000 }

describeWith('redis8', 'Redis 8', () => {
  test('loses a write if the source of a slot restarts', LONG, async () => {
    const { code, err, suite } = await runExampleLab('redis8', join(ROOT, 'examples/redis-cluster/source-restarts.md'))
    expect([code, suite.checks.find(({ name }) => name === 'set').verdict], err).toEqual([0, 'invalid'])
  })

  // The key `a` starts at n3. So its owner is first the third node, then the target, and at last the source.
  test('imports a slot from the chosen source, whichever node owns it', LONG, async () => {
    const move = (source, target) => [`act ${target} import other=${source} key=a`, `await log ${source} "Migrate task * completed"`]
    const commands = ['append a 1,', ...move('n2', 'n1'), ...move('n3', 'n1'), ...move('n1', 'n2'), 'get a\n1,']
    const lab = `---\nmode: ${join(ROOT, 'examples/redis-cluster/redis8.yaml')}\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`
    const { code, err } = await runExampleLab('redis8', '-', lab)
    expect(code, err).toBe(0)
  })
})

describeWith('valkey', 'Valkey', () => {
  test('crashes if an import fails while it has paused its writes', LONG, async () => {
    const { code, err, suite } = await runExampleLab('valkey', join(ROOT, 'examples/valkey/three-moves.md'))
    const deaths = suite.incidents.filter(({ kind }) => kind === 'death').map(({ signature }) => signature)
    expect([code, deaths], err).toEqual([1, expect.arrayContaining([expect.stringContaining('isPausedActions')])])
  })
})

describeWith('vault', 'Vault', () => {
  // The lab itself expects the sealed standbys, and that the value is read after they are unsealed.
  test('seals its standbys if the leader is cut off during a key rotation', LONG, async () => {
    const { code, err } = await runExampleLab('vault', join(ROOT, 'examples/vault/interrupted-rotation.md'))
    expect(code, err).toBe(0)
  })
})
