package secretlike

import (
	"strings"
	"testing"
)

func TestWaysInWhichPeopleTypeASecret(t *testing.T) {
	password, hex := "q7"+madeUp(alnums, 14), madeUp(digits+"abcdef", 40)
	uuid := strings.Join([]string{hex[:8], hex[8:12], hex[12:16], hex[16:20], hex[20:32]}, "-")
	key := pemBlock("RSA PRIVATE KEY")
	for _, row := range []struct {
		name   string
		place  place
		secret string
		key    string
	}{
		{"a variable", inEnv("DB_PASSWORD", "§"), password, "DB_PASSWORD"},
		{"a weak password", inEnv("DB_PASSWORD", "§"), "admin", "DB_PASSWORD"},
		{"a password that asks for its change", inEnv("JWT_SECRET", "§"), "changeme", "JWT_SECRET"},
		{"a password that is the word itself", inEnv("POSTGRES_PASSWORD", "§"), "password", "POSTGRES_PASSWORD"},
		{"a password that denies being one", inEnv("DB_PASSWORD", "§"), "not-so-secret", "DB_PASSWORD"},
		{"a password with a dollar in it", inEnv("DB_PASSWORD", "§"), "P@$SW0RD", "DB_PASSWORD"},
		{"a password of an existing database", inYAML("existingDatabase: {password: §}"), "admin", "password"},
		{"a key without separators", inEnv("PGPASSWORD", "§"), "hunter2", "PGPASSWORD"},
		{"a short password of Redis", inEnv("REDIS_AUTH", "§"), "hunter2", "REDIS_AUTH"},
		{"a short key", inEnv("MYSQL_PWD", "§"), password, "MYSQL_PWD"},
		{"a key with a stage at its end", inEnv("DB_PASS_PROD", "§"), "hunter2", "DB_PASS_PROD"},
		{"a key with a number at its end", inEnv("API_KEY_2", "§"), hex, "API_KEY_2"},
		{"a key with the word in its middle", inEnv("GITEA_TOKEN_CI", "§"), hex, "GITEA_TOKEN_CI"},
		{"a generated value under any KEY", inEnv("MAILGUN_KEY", "§"), hex, "MAILGUN_KEY"},
		{"a key of .NET", inEnv("Smtp__Password", "§"), password, "Smtp__Password"},
		{"a password with signs", inEnv("DB_PASSWORD", "§"), `$3c"r;t &#` + password, "DB_PASSWORD"},
		{"a password that begins with a slash", inEnv("AWS_SECRET_ACCESS_KEY", "§"), "/" + password + "/" + password, "AWS_SECRET_ACCESS_KEY"},
		{"a passphrase with a line break after it", inEnv("GPG_PASSPHRASE", "§\n"), "correct horse battery staple", "GPG_PASSPHRASE"},
		{"a UUID as a client's secret", inYAML("oidc: {clientSecret: §}"), uuid, "clientSecret"},
		{"an annotation", inYAML("metadata: {annotations: {example.com/api-key: §}}"), password, "example.com/api-key"},
		{"a label", inYAML("metadata: {labels: {token: §}}"), password, "token"},
		{"a Helm value", inYAML("spec: {values: {auth: {rootPassword: §}}}"), "admin", "rootPassword"},
		{"a Helm value beside the name of a Secret", inYAML("auth: {existingSecret: db, password: §}"), "admin", "password"},
		{"a Helm value under the key value", inYAML("password: {value: §}"), "admin", "password"},
		{"a Helm parameter of Argo CD", inYAML("parameters: [{name: auth.password, value: §}]"), "admin", "auth.password"},
		{"a pair of key and value", inYAML("settings: [{key: apiToken, value: §}]"), password, "apiToken"},
		{"a JSON patch", inYAML("patch: [{op: add, path: /spec/password, value: §}]"), "admin", "password"},
		{"a generated value where a name could stand", inYAML("s3: {secretKey: §}"), password, "secretKey"},
		{"a weak value where a name could stand", inYAML("s3: {secretKey: §}"), "minio123", "secretKey"},
		{"a list of keys", inYAML("apiKeys: [§]"), password, "apiKeys"},
		{"a header of a probe", inYAML("httpHeaders: [{name: Authorization, value: Bearer §}]"), "letters", "Authorization"},
		{"a literal of a generator", inYAML("literals: [DB_PASSWORD=§]"), password, "DB_PASSWORD"},

		{"a flag with an equals sign", inArgs("--db-password=§"), password, "--db-password"},
		{"a flag whose value has a space", inArgs("--db-password=§"), "correct horse", "--db-password"},
		{"a flag and its value as two arguments", inArgs("--password", "§", "--verbose"), "hunter2", "--password"},
		{"a property of Java", inArgs("java", "-Ddb.password=§"), password, "-Ddb.password"},
		{"a property among others", inEnv("JAVA_OPTS", "-Xmx1g -Ddb.password=§ -Da=b"), password, "-Ddb.password"},
		{"the first property among others", inEnv("JAVA_OPTS", "-Ddb.password=§ -Da=b"), password, "-Ddb.password"},
		{"an argument of Redis", inArgs("redis-server", "--requirepass", "§"), "admin", "--requirepass"},
		{"a short option in a list", inArgs("/usr/bin/redis-cli", "-a", "§", "ping"), "admin", "-a"},
		{"an attached option in a list", inArgs("mysqladmin", "ping", "-p§"), "admin", "-p"},
		{"a variable before a command", inArgs("sh", "-c", "PGPASSWORD=§ psql -h db"), password, "PGPASSWORD"},
		{"an export", inArgs("sh", "-c", "set -e; export API_TOKEN='§'; run"), password, "API_TOKEN"},
		{"a flag in a script", inArgs("sh", "-c", "migrate \\\n  --password § \\\n  --up"), "admin", "--password"},
		{"the option of mysql", inArgs("sh", "-c", "mysql -u root -p§ shop"), password + "!", "-p"},
		{"the option of mysql with quotes", inArgs("sh", "-c", "mysql -u root -p'§' shop"), password, "-p"},
		{"the user of curl", inArgs("sh", "-c", "curl -s \\\n -u admin:§ http://web"), password, "-u"},
		{"a header of curl", inArgs("sh", "-c", `curl -H "X-Api-Key: §" http://web`), password, "X-Api-Key"},
		{"a bearer token of curl", inArgs("sh", "-c", `curl -H 'Authorization: Bearer §' http://web`), password, "Authorization"},
		{"a login to a registry", inArgs("sh", "-c", "docker login -u ci -p § registry"), password, "-p"},

		{"an env file", inFile("A=1\nDB_PASSWORD=§\nB=2\n"), password + ";&#x", "DB_PASSWORD"},
		{"an env file from Windows", inFile("A=1\r\nDB_PASSWORD=§\r\nB=2\r\n"), password, "DB_PASSWORD"},
		{"a line that is commented out", inFile("# password: §\n"), password, "password"},
		{"a properties file", inFile("spring.datasource.password=§\n"), "correct horse", "spring.datasource.password"},
		{"an ini file", inFile("[default]\naws_secret_access_key = §\n"), password, "aws_secret_access_key"},
		{"a TOML file", inFile("[db]\npassword = \"§\" # rotate\n"), `a\"b` + password, "password"},
		{"a YAML file", inFile("db:\n  password: § # rotate\n  port: 1\n"), "admin", "password"},
		{"a YAML map on one line", inFile("db: {user: shop, password: §}\n"), "admin", "password"},
		{"a YAML block", inFile("password: |-\n  §\nport: 1\n"), password, "password"},
		{"a YAML pair on two lines", inFile("env:\n- name: DB_PASSWORD\n  value: \"§\"\n"), "admin", "DB_PASSWORD"},
		{"a YAML list of arguments", inFile("args:\n- --password\n- §\n"), "admin", "--password"},
		{"a JSON patch in YAML", inFile("- op: replace\n  path: /spec/values/auth/password\n  value: §\n"), "admin", "password"},
		{"a JSON file", inFile("{\n  \"apiKey\": \"§\",\n  \"port\": 1\n}"), password, "apiKey"},
		{"a pair in JSON on one line", inFile(`{"env":[{"name":"A","value":"b"},{"name":"DB_PASSWORD","value":"§"}]}`), "admin", "DB_PASSWORD"},
		{"arguments in JSON", inFile(`{"args":["--password","§"]}`), "admin", "--password"},
		{"a flag in JSON", inFile(`{"args":["--password=§","-v"]}`), "admin", "--password"},
		{"an env file in JSON", inFile(`{"data":{"env":"A=1\nDB_PASSWORD=§\nB=2"}}`), "admin", "DB_PASSWORD"},
		{"a YAML file in JSON", inFile(`{"data":{"a":"db:\n  password: §"},"kind":"ConfigMap"}`), "admin", "password"},
		{"the first line of a YAML file in JSON", inFile(`{"data":{"a":"password: §\nport: 1"}}`), "admin", "password"},
		{"JSON in JSON", inFile(`{"data":{"a":"{\"password\":\"§\"}"}}`), "admin", "password"},
		{"a login of Docker", inFile(`{"auths":{"registry":{"auth":"§"}}}`), encoded("ci:" + password), "auth"},
		{"an XML element", inFile("<server><password>§</password></server>"), "admin", "password"},
		{"an XML attribute", inFile(`<user name="tomcat" password="§"/>`), "admin", "password"},
		{"an XML pair of attributes", inFile(`<add key="DbPassword" value="§"/>`), "admin", "DbPassword"},
		{"an XML pair of elements", inFile("<name>db.password</name>\n<value>§</value>"), "admin", "db.password"},
		{"an XML entry", inFile(`<entry key="db.password">§</entry>`), "admin", "db.password"},
		{"a user of a JAAS login module", inFile(`org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="§";`), "admin", "user_admin"},
		{"the userlist of PgBouncer", func(secret string) any {
			return map[string]any{"data": map[string]any{"userlist.txt": filled("\"app\" \"§\"\n", secret)}}
		}, password, "userlist.txt"},
		{"redis.conf", inFile("port 6379\nrequirepass §\n"), "admin", "requirepass"},
		{"a key and a value with only a space", inFile("user alice\npassword §\n"), password, "password"},
		{"a header of nginx", inFile(`proxy_set_header Authorization "Basic §";`), encoded("ci:" + password), "app.conf"},
		{"SQL of PostgreSQL", inFile("CREATE USER shop WITH PASSWORD '§';"), "admin", "PASSWORD"},
		{"SQL of MySQL", inFile("CREATE USER shop IDENTIFIED BY '§';"), "admin", "BY"},
		{"a constant of PHP", inFile("define('DB_PASSWORD', '§');"), "admin", "DB_PASSWORD"},
		{"a constant of PHP with spaces", inFile("define( 'DB_PASSWORD', '§' );"), "admin", "DB_PASSWORD"},
		{"an array of PHP", inFile("'dbpassword' => '§',"), "admin", "dbpassword"},
		{"a DSN of .NET", inEnv("DB", "Server=db;Password=§;User Id=sa"), password, "Password"},
		{"a DSN that begins with its password", inEnv("DB", "Password=§;User Id=sa"), password, "Password"},
		{"a DSN of libpq", inEnv("DB", "host=db password=§ sslmode=disable"), password, "password"},
		{"a DSN of libpq that begins with its password", inEnv("DB", "password=§ host=db"), password, "password"},
		{"a storage account of Azure", inEnv("STORAGE", "AccountName=a;AccountKey=§;EndpointSuffix=b"), encoded(hex), "AccountKey"},

		{"the password of a URL", inEnv("DATABASE_URL", "postgres://shop:§@db:5432/shop"), "admin", "DATABASE_URL"},
		{"a URL without a user", inEnv("CACHE", "redis://:§@cache"), password, "CACHE"},
		{"a password that is not escaped", inEnv("DB", "mysql://shop:§@db/shop"), "p@/#" + password, "DB"},
		{"a URL in a line", inFile("url = amqp://shop:§@queue\n"), password, "url"},
		{"a token as the user of a URL", inYAML("repoURL: https://§@git.example/a.git"), hex, "repoURL"},
		{"a parameter of a URL", inEnv("FEED", "https://api.example/?a=b&access_token=§&c=d"), password, "access_token"},
		{"a parameter of JDBC", inEnv("DB", "jdbc:mysql://db/shop?password=§"), "admin", "password"},
		{"a DSN of Go's MySQL driver", inEnv("DB", "shop:§@tcp(db:3306)/shop"), password, "DB"},

		{"a token of GitHub", inEnv("GH", "§"), gitHubToken(), "GH"},
		{"a token in a line", inFile("a: b\nupstream: §\n"), "glpat-" + madeUp(alnums, 20), "upstream"},
		{"a token in a sentence", inYAML("note: Use § until Monday."), "xoxb-" + madeUp(digits, 12) + "-" + madeUp(alnums, 24), "note"},
		{"a key of AWS", inEnv("AWS_ACCESS_KEY_ID", "§"), "AKIA" + madeUp(capitals+"234567", 16), "AWS_ACCESS_KEY_ID"},
		{"a key of Google", inEnv("MAPS", "§"), "AIza" + madeUp(alnums, 35), "MAPS"},
		{"a key of Stripe", inEnv("STRIPE", "§"), "sk_live_" + madeUp(alnums, 24), "STRIPE"},
		{"a key of OpenAI", inEnv("LLM", "§"), "sk-proj-" + madeUp(alnums, 48), "LLM"},
		{"a key of age", inFile("# created today\n§\n"), "AGE-SECRET-KEY-1" + madeUp(capitals+digits, 58), "app.conf"},
		{"a JWT", inEnv("SESSION", "§"), webToken(), "SESSION"},
		{"a webhook of Slack", inEnv("ALERTS", "https://hooks.slack.com/services/§"), "T01/B02/" + madeUp(alnums, 24), "ALERTS"},
		{"a private key after a certificate", inFile(pemBlock("CERTIFICATE") + "\n§\n"), key, "app.conf"},
		{"a private key in JSON", inFile(`{"private_key":"§\n"}`), strings.ReplaceAll(key, "\n", `\n`), "private_key"},
		{"a private key that is cut off", inFile("§"), key[:90], "app.conf"},
		{"a private key in base64", inYAML("tls: §"), encoded(key), "tls"},
		{"a private key after a certificate in base64", inYAML("tls: §"), encoded(pemBlock("CERTIFICATE") + "\n" + key), "tls"},
		{"a token in base64", inEnv("GH", "§"), encoded(gitHubToken() + "\n"), "GH"},
		{"a token that is encoded twice", inEnv("GH", "§"), encoded(encoded(gitHubToken())), "GH"},
		{"a URL with a password in base64", inFile("A=1\nDB=§\nB=2"), encoded("postgres://shop:admin@db/shop"), "DB"},
		{"an env file in binaryData", inYAML("binaryData: {app.env: §}"), encoded("# Größe\nDB_PASSWORD=admin\n"), "app.env"},
		{"a kubeconfig in base64", inEnv("KUBE", "§"), encoded("user:\n  client-key-data: " + encoded(key)), "KUBE"},
		{"base64 in a script", inArgs("sh", "-c", "echo § | base64 -d"), encoded(gitHubToken()), "args"},
		{"base64 without padding before the next key", inFile("a: §\nport: 80"), encoded("token " + gitHubToken() + "\n\n"), "a"},
		{"the lines of the command base64", inFile("a: |\n  §\n"), wrapped(encoded(key), "\n  "), "app.conf"},
		{"those lines in JSON", inFile(`{"a":"b\n§"}`), wrapped(encoded(key), `\n`), "app.conf"},
		{"a token beside ciphertext", inYAML("spec: {encryptedData: {a: §}}"), gitHubToken(), "a"},
	} {
		t.Run(row.name, func(t *testing.T) {
			value := row.place(row.secret)
			found := Find(nil, value)
			if len(found) != 1 || found[0].Value != row.secret || found[0].Key != row.key {
				t.Errorf("got %+v, want %q under %s", found, row.secret, row.key)
			}
			checkRoundTrip(t, value)
		})
	}
}

func TestThingsThatAreNoSecret(t *testing.T) {
	random := madeUp(alnums, 44)
	for _, row := range []struct {
		name  string
		place place
	}{
		{"the file of a password", inEnv("DB_PASSWORD_FILE", "/run/secrets/db")},
		{"a path under the key of a secret", inEnv("GOOGLE_APPLICATION_CREDENTIALS", "/var/run/google/key")},
		{"the lifetime of a token", inEnv("TOKEN_TTL", "3600")},
		{"a number of tokens", inYAML("{max_tokens: 4096, maxToken: 512}")},
		{"the name of a Secret", inYAML("{existingSecret: §, secretName: §, tlsSecret: web-tls, secret: s3-creds-v2}")},
		{"a reference to a Secret", inYAML("env: [{name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]")},
		{"the name of an entry", inYAML("{passwordKey: password, secretKey: DB_PASSWORD, accessKey: access-key}")},
		{"the entries of an existing Secret", inYAML("{existingSecret: {password: db-password}, secretKeys: {token: api-token}}")},
		{"an ExternalSecret", inYAML("data: [{secretKey: password, remoteRef: {key: §, property: password}}]")},
		{"Secrets for images", inYAML("{imagePullSecrets: [{name: registry}], pullSecret: registry, secrets: [db]}")},
		{"booleans", inYAML("{automountServiceAccountToken: false, password: true, token: 'false'}")},
		{"empty values", inYAML("{password: '', token: null, apiKey: ' ', secret: {}}")},
		{"the URL of a token", inYAML("{tokenUrl: 'https://id.example/token', token: 'https://id.example/token'}")},
		{"words that end like a key", inYAML("{compass: north, bypass: all, topologyKey: zone, key: §}")},
		{"a variable of Flux", inEnv("DB_PASSWORD", "${DB_PASSWORD}")},
		{"a variable of Kubernetes", inArgs("--password=$(DB_PASSWORD)", "--token", "$(TOKEN)")},
		{"variables of a shell", inArgs("sh", "-c", `PGPASSWORD=$PASS psql; mysql -p"$PASS"; curl -u "$A:$B" -H "Authorization: Bearer $T"`)},
		{"the output of a command", inArgs("sh", "-c", "TOKEN=$(cat /token)\nPASSWORD=`cat /password`\nTOKEN=\"$(jq -r \".a\" b)\"")},
		{"a variable in a URL", inEnv("DB", "postgres://$(USER):$(PASSWORD)@db/shop")},
		{"a template", inFile("password: {{ .Values.password | quote }}\ntoken: \"{{ .token }}\"\nurl: x://{{ .a }}:{{ .b }}@c")},
		{"a reference of Argo CD", inFile("clientSecret: $oidc-secret:clientSecret\ntoken: $slack-token")},
		{"references to vaults", inYAML("{password: 'vault:secret/db#a', token: 'op://shop/db/token', apiKey: '<path:a#b>'}")},
		{"a tag of Home Assistant", inFile("password: !secret db_password")},
		{"an alias of YAML", inFile("password: *db-password")},
		{"a placeholder", inFile("password: <password>\ntoken: ****\nkey: ghp_" + strings.Repeat("x", 36))},
		{"remarks in place of a key", inYAML("{apiKey: not-needed, token: YOUR_TOKEN_HERE, password: REPLACE_ME}")},
		{"a pattern for a header", inFile("X-Api-Key: .+")},
		{"ciphertext of SOPS", inEnv("DB_PASSWORD", "ENC[AES256_GCM,data:§,type:str]")},
		{"a SealedSecret", inYAML("spec: {encryptedData: {password: §}}")},
		{"a checksum", inYAML("annotations: {checksum/secret: §, secret-hash: §}")},
		{"a digest", inYAML("{image: 'web:1@sha256:§', url: 'oci://registry:5000/web:1@sha256:§'}")},
		{"the hash of a password", inEnv("ADMIN_PASSWORD", "$2a$10$§")},
		{"public keys", inYAML("{publicKey: §, sshKey: ssh-ed25519 §}")},
		{"a certificate", inFile(pemBlock("CERTIFICATE") + "\n" + pemBlock("PUBLIC KEY") + "\n" + encoded(pemBlock("CERTIFICATE")))},
		{"settings in base64", inEnv("CONFIG", encoded("url: https://web\npassword: ${PASSWORD}\ntoken_ttl: 3600\n"))},
		{"an image in base64", inEnv("LOGO", encoded("\x89PNG\r\n\x1a\n\x00pwd=admin"))},
		{"the mask of a Secret's value", inEnv("A", encoded("holdfast-mask1:a-"+gitHubToken()))},
		{"a template of a private key", inFile(pemDashes + "BEGIN PRIVATE KEY" + pemDashes + "\n{{ .key }}\n")},
		{"URLs without a password", inFile("ssh://git@git.example:22/a\nhttps://web:8080/@alice\nhttps://web/?a=b:c@d")},
		{"flags without a value", inArgs("--password-stdin", "web", "--no-password", "db", "--token", "--verbose")},
		{"the port of a command", inArgs("sh", "-c", "redis-cli -p 6379 ping; mysql -p shop; mkdir -p /data")},
		{"an upstream of nginx", inFile("fastcgi_pass php:9000;\nproxy_pass backend;")},
		{"sentences", inFile("# Set the password: it is required\nPassword must be long\necho \"Password: \"\necho \"token: not found\"")},
		{"code", inFile("password = os.environ['A']\ntoken = get_token()\nif password == other:\n  login(password=password)")},
		{"variables and types in code", inFile("def get(url: str, token: str) -> bytes:\n  token = access_token")},
		{"a script that searches for a token", inFile(`sed 's/.*"client_token":"\([^"]*\)".*/\1/'; printf 'Authorization: Basic %s'`)},
		{"the end of a name in a script", inFile(`print db "-db-password" suffix`)},
		{"the Secret of a certificate", inEnv("TLS_SECRET", "web-tls")},
		{"the claims of a token", inYAML("{id_token: [email, groups], secretKeyAliases: {clientSecret: secret}}")},
		{"the price of a token", inYAML("cost_per_token: 0.00001")},
		{"a title", inYAML("title: Token Usage")},
		{"a label that selects keys", inYAML("labels: {example.com/api-key: llm}")},
		{"an empty line of an env file", inFile("DB_PASSWORD=\nDB_USER=shop\npassword:\n  file: a")},
		{"a name that begins like a token", inYAML("name: sk-learn-model-server-with-a-rather-long-name")},
	} {
		t.Run(row.name, func(t *testing.T) {
			if found := Find(nil, row.place(random)); len(found) > 0 {
				t.Errorf("got %+v", found)
			}
		})
	}
}
