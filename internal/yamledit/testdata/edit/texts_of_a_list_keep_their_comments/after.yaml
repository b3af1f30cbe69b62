kind: Pod
spec:
  containers:
  - name: web
    command:
    - "web"
    - "serve"   # the default
    - "--y"
    args: ["--log", "level=info", --x]
  - name: db
    args:
    - "--0"
    - --a # first
    - --b=2 # second
    - --d # last
  - name: dns
    args:
    - --c
    - --a # first
    - --b # second
