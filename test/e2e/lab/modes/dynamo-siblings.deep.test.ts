import { expect, test } from 'vitest'
import { answers, runBuilt } from '../../built-cli-runner.ts'

/** The simulator has the same buffer (`test/sim/world/socket-buffer.test.ts`); these are real sockets. */
test("60 kB siblings converge with Linux's default socket buffer size", async () => {
  const value = (letter: string): string => letter.repeat(60_000)
  const sides = `partition n1 n2 | n3 n4 n5\nput cart ${value('a')} as=c1 via=n1\nput cart ${value('b')} as=c2 via=n3\nheal\n`
  const env = { ...process.env, SPLITBRAIN_SOCKET_BUFFER: '212992' }
  const ran = await runBuilt(['--mode', 'dynamo'], `${sides}expect converged\nget cart timeout=10s\n`, undefined, env)
  expect([ran.code, ran.err]).toEqual([0, ''])
  expect(answers(ran.out).at(-1)).toBe(`${value('a')} | ${value('b')}`)
})
