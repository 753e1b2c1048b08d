component: debian
image: oci:image:latest
user: www-data
operations:
  sum:
    command: [python3, -c, 'import numpy; print(numpy.arange(101).sum())']
  serve:
    command: [sh, serve.sh]
    health: {http: /}
