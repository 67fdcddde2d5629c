import { describeComparisons } from '../comparison.ts'
import { COORDINATION } from './index.ts'

// The simpler rules of locks and jobs find most violations, so few histories depend on a search that may give up.
describeComparisons([COORDINATION], 400)
