/** Times the built CLI from its start to its first acknowledged write. */
import { processStarter } from '../../cluster/process/execa-spawn.ts'
import { packagePath } from '../../package.ts'

/** Runs the lab in `cwd` with these flags, and pipes in one put and then `laterCommands`. `text` is all that the lab printed. */
export async function timeFirstWrite(
  cwd: string,
  flags: readonly string[],
  laterCommands = '',
): Promise<{ readonly ms: number; readonly text: string }> {
  const start = await processStarter()
  const startedMs = performance.now()
  const child = start([process.execPath, packagePath('bin/splitbrain.js'), '--plain', ...flags], {
    cwd,
    stdio: ['pipe', 'pipe', 'inherit'],
    env: process.env,
  })
  child.stdin?.end(`put city Oslo\n${laterCommands}`)
  let text = ''
  let ms = Number.NaN
  child.stdout?.on('data', (chunk: Buffer) => {
    text += chunk.toString()
    if (Number.isNaN(ms) && /^ok/m.test(text)) ms = performance.now() - startedMs
  })
  const { exitCode, cause } = await child.result
  if (exitCode !== 0 || Number.isNaN(ms)) throw new Error(`the lab exited with code ${exitCode}: ${text}`, { cause })
  return { ms, text }
}
