/**
 * The view of the nodes' stored state. It shows a hash ring, shards, tasks or the mode's own text if the mode has any, and otherwise the
 * logs.
 */
import { modeViewRows } from '../../panes/mode-view.ts'
import type { BodyView } from '../../screen/types.ts'
import { span } from '../../style/styled-text.ts'
import { sheetTitle, sheetView } from '../scrollable-view-layout.ts'
import { ringSheet } from './hash-ring-view.ts'
import { tasksSheet } from './job-tasks-view.ts'
import { logSheet } from './replicated-logs-view.ts'
import { shardsSheet } from './shards-view.ts'

const NO_TASKS = 'no tasks yet; try: job count lines="aba abc"'

const view = sheetView({
  digit: '4',
  name: 'ring or log',
  help: 'stored data: the ring and its owners, or the logs side by side',
  begins: 'top',
  sheet(request) {
    const { scene } = request
    if (scene.parts !== null) return shardsSheet(request, scene.parts)
    if (scene.drawn !== undefined)
      return {
        head: [sheetTitle(scene.banner?.keeps?.word ?? 'view', [scene.mode], request.style)],
        body: modeViewRows(scene),
        foot: [],
      }
    if (scene.ring !== null) return ringSheet(request)
    if (scene.tasks !== null) return tasksSheet(request, scene.tasks)
    if (scene.nodes.some(({ strip }) => strip !== null)) return logSheet(request)
    return {
      head: [sheetTitle(scene.banner?.keeps?.word ?? 'ring or log', [], request.style)],
      body: [[span(scene.banner?.keeps?.word === 'tasks' ? NO_TASKS : 'no node has reported its data yet', 'dim')]],
      foot: [],
    }
  },
})

export const dataView: BodyView = { ...view, ofMode: true }
