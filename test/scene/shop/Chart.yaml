apiVersion: v2
name: shop
description: A web application for the stories and the demo.
version: 1.0.0
