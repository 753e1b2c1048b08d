import os

import numpy

# 3x + y = 9 and x + 2y = 8
solution = numpy.linalg.solve([[3, 1], [1, 2]], [9, 8])
numpy.savetxt(os.environ["MYCELIUM_OUTPUTS"] + "/solution.txt", solution)
print("x = %g, y = %g" % tuple(solution))
