component: redis
memory: 256 MiB
network: true
env: {PORT: 6379}
operations:
  serve:
    description: Runs Redis with its data in the state folder
    command: [bash, serve.sh]
    health: {tcp: true}
  mycelium.backup:
    description: Copies the data for 'mycelium backup'
    command: [sh, backup.sh]
