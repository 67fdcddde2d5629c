import { expect, onTestFinished, test } from 'vitest'
import { describeWith } from '../../needs.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { openSession } from '../pseudo-terminal.ts'

describeWith('node-pty', 'a challenge at 80x24', () => {
  test('keeps its goal and count in view, and learn lists the best score', async () => {
    const folder = freshFolder()
    const session = openSession(folder, ['play', 'challenges/stale-seat'], { columns: 80, rows: 24 })
    onTestFinished(() => session.end())
    const enter = (line, shown) => {
      session.type(`${line}\r`)
      return session.sees(shown)
    }
    await session.sees(/0 moves/)
    await enter('partition n3 | rest', /1 move,/)
    await enter('help', /1 move,.*\nGoal: [\s\S]*❯ help/)
    await enter('put seat Ada via=n1', /2 moves/)
    await enter('get seat via=n3', /won in 3[\s\S]*✓ goal met/)
    await enter('undo', /2 moves/)
    for (let count = 3; count <= 9; count++) await enter('get seat via=n1', new RegExp(`${count} moves,`))
    await enter('hint', /Hint 1:/)
    await enter('get seat via=n3', /won in 10/)
    await enter('set r=2', /complete/)
    await enter('quit', /left 0/)
    const { out } = await runBuilt(['learn', 'challenges'], '', folder, { ...process.env, XDG_STATE_HOME: folder })
    expect(out).toMatch(/✓[^\n]*stale-seat[^(]*\(won in 3, best known 3\)/)
  })
})
