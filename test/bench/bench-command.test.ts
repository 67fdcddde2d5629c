import { expect, it } from 'vitest'
import { runBench } from '../../src/bench/bench-command.ts'

it.each(['nothing', 'toString', 'constructor', '__proto__'])('rejects the unknown benchmark name %s', async (name) => {
  await expect(runBench([name], () => {})).rejects.toThrow(`unknown benchmark ${name}`)
})
