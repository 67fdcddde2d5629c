/** A small challenge. `edits` replaces pieces of its text, each of which must occur. */
export function levelText(edits = {}) {
  return Object.entries(edits).reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`the level has no ${from}`)
    return text.replace(from, () => to)
  }, LEVEL)
}

export const SOLUTION = ['partition n3 | n1 n2', 'put seat Ada via=n1', 'get seat via=n3']

const LEVEL = `---
mode: dynamo
nodes: 3
r: 1
w: 2
versions: lww
seed: 1
---
SITUATION

~~~lab
> put seat free w=3
~~~

~~~lab challenge
goal: GOAL
best: 3
move: put seat {Ada,Bo} via=NODE
move: get seat [via=NODE] [as=c1]
move: partition NODES | NODES
move: isolate NODE
move: kill NODE (once)
move: wake NODE
hint: FIRST
  HINT
repair: r=2,3
repair: w=1
~~~

~~~lab todo attack
${SOLUTION.map((line) => `> ${line}`).join('\n')}
~~~

~~~lab check attack
> expect not linearizable
~~~

EXPLANATION

~~~lab todo repair
> reset r=2
~~~

~~~lab check repair
> link all | all delay=10ms
> kill n3
> get seat via=n1
free
~~~

CLOSING
`
