kind: Pod
spec:
  containers:
  - name: web
    command:
    - "web"
    - "serve"   # the default
    args: ["--log", "level=info"]
  - name: db
    args:
    - --a # first
    - --b=1 # second
    - --c
    - --d # last
  - name: dns
    args:
    - --a # first
    - --b # second
    - --c # third
